# SPDX-License-Identifier: GPL-2.0-or-later
"""The types of resources: each function creates one, yields its attributes, and then deletes it.

The properties become parameters of AWS's API, so botocore refuses unknown names and wrong types.
"""

import ipaddress
import json
import secrets
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from typing import Any

from lab.aws import ec2_corrections, policy
from lab.aws.cloud import Cloud
from lab.aws.cloudformation.template import Attributes

_FIRST_HOST = 10
_PUBLIC_NETWORK = ipaddress.ip_network("52.9.0.0/24")
Properties = dict[str, Any]
Life = Iterator[Attributes]


def signal_host(region: str) -> str:
    """Return the host of the URLs of wait condition handles."""
    return f"cloudformation-waitcondition-{region}.s3.{region}.amazonaws.com"


@dataclass
class Account:
    """The place of a stack's resources."""

    cloud: Cloud
    region: str
    terminate: Callable[[str], None]  # returns when an instance is terminated
    # The signals that each handle has received: URL -> unique id -> signal.
    signals: dict[str, dict[str, dict[str, str]]] = field(default_factory=dict)

    @property
    def ec2(self) -> Any:
        return self.cloud.client("ec2", self.region)

    @property
    def iam(self) -> Any:
        return self.cloud.client("iam", self.region)


def _tagged(kind: str, properties: Properties) -> Properties:
    """Return the properties with their tags in the form of EC2's API."""
    rest = dict(properties)
    if tags := rest.pop("Tags", None):
        rest["TagSpecifications"] = [{"ResourceType": kind, "Tags": tags}]
    return rest


def _vpc(account: Account, _name: str, properties: Properties) -> Life:
    vpc = account.ec2.create_vpc(**_tagged("vpc", properties))["Vpc"]["VpcId"]
    yield {"Ref": vpc}
    account.ec2.delete_vpc(VpcId=vpc)


def _gateway(account: Account, _name: str, properties: Properties) -> Life:
    created = account.ec2.create_internet_gateway(**properties)
    gateway = created["InternetGateway"]["InternetGatewayId"]
    yield {"Ref": gateway}
    account.ec2.delete_internet_gateway(InternetGatewayId=gateway)


def _gateway_attachment(account: Account, name: str, properties: Properties) -> Life:
    account.ec2.attach_internet_gateway(**properties)
    yield {"Ref": name}
    account.ec2.detach_internet_gateway(**properties)


def _subnet(account: Account, _name: str, properties: Properties) -> Life:
    subnet = account.ec2.create_subnet(**_tagged("subnet", properties))["Subnet"]["SubnetId"]
    yield {"Ref": subnet}
    account.ec2.delete_subnet(SubnetId=subnet)


def _route_table(account: Account, _name: str, properties: Properties) -> Life:
    created = account.ec2.create_route_table(**_tagged("route-table", properties))
    table = created["RouteTable"]["RouteTableId"]
    yield {"Ref": table}
    account.ec2.delete_route_table(RouteTableId=table)


def _table_association(account: Account, _name: str, properties: Properties) -> Life:
    association = account.ec2.associate_route_table(**properties)["AssociationId"]
    yield {"Ref": association}
    account.ec2.disassociate_route_table(AssociationId=association)


def _route(account: Account, name: str, properties: Properties) -> Life:
    ec2_corrections.check(account.cloud.backend("ec2", account.region), "CreateRoute", properties)
    account.ec2.create_route(**properties)
    yield {"Ref": name}
    route = {key: properties[key] for key in ("RouteTableId", "DestinationCidrBlock")}
    account.ec2.delete_route(**route)


def _elastic_ip(account: Account, _name: str, properties: Properties) -> Life:
    # moto would choose a loopback address.
    used = len(account.ec2.describe_addresses()["Addresses"])
    address = str(_PUBLIC_NETWORK[_FIRST_HOST + used])
    allocation = account.ec2.allocate_address(Address=address, **properties)["AllocationId"]
    yield {"Ref": address, "AllocationId": allocation}
    account.ec2.release_address(AllocationId=allocation)


def _elastic_ip_association(account: Account, _name: str, properties: Properties) -> Life:
    association = account.ec2.associate_address(**properties)["AssociationId"]
    yield {"Ref": association}
    account.ec2.disassociate_address(AssociationId=association)


def _permission(rule: Properties) -> Properties:
    """Return a rule of a security group in the form of EC2's API."""
    rest = dict(rule)
    described = {"Description": rest.pop("Description")}
    if "CidrIp" in rest:
        rest["IpRanges"] = [{"CidrIp": rest.pop("CidrIp"), **described}]
    else:
        rest["UserIdGroupPairs"] = [{"GroupId": rest.pop("SourceSecurityGroupId"), **described}]
    return rest


def _security_group(account: Account, name: str, properties: Properties) -> Life:
    ec2, rest = account.ec2, dict(properties)
    ingress, egress = rest.pop("SecurityGroupIngress", []), rest.pop("SecurityGroupEgress", [])
    rest["Description"] = rest.pop("GroupDescription")
    group = ec2.create_security_group(GroupName=name, **rest)["GroupId"]
    for rule in ingress:
        ec2.authorize_security_group_ingress(GroupId=group, IpPermissions=[_permission(rule)])
    if egress:
        everything = {"IpProtocol": "-1", "IpRanges": [{"CidrIp": "0.0.0.0/0"}]}
        ec2.revoke_security_group_egress(GroupId=group, IpPermissions=[everything])
    for rule in egress:
        ec2.authorize_security_group_egress(GroupId=group, IpPermissions=[_permission(rule)])
    yield {"Ref": group}
    ec2.delete_security_group(GroupId=group)


def _ingress(account: Account, name: str, properties: Properties) -> Life:
    rule = dict(properties)
    request = {"GroupId": rule.pop("GroupId"), "IpPermissions": [_permission(rule)]}
    account.ec2.authorize_security_group_ingress(**request)
    yield {"Ref": name}
    account.ec2.revoke_security_group_ingress(**request)


def _interface(account: Account, _name: str, properties: Properties) -> Life:
    ec2, rest = account.ec2, dict(properties)
    check, rest["Groups"] = rest.pop("SourceDestCheck", True), rest.pop("GroupSet")
    # moto would choose any address, also one that AWS reserves.
    (subnet,) = ec2.describe_subnets(SubnetIds=[rest["SubnetId"]])["Subnets"]
    used = {
        eni["PrivateIpAddress"] for eni in ec2.describe_network_interfaces()["NetworkInterfaces"]
    }
    hosts = [str(host) for host in ipaddress.ip_network(subnet["CidrBlock"])][_FIRST_HOST:]
    address = next(host for host in hosts if host not in used)
    created = ec2.create_network_interface(PrivateIpAddress=address, **rest)
    eni = created["NetworkInterface"]["NetworkInterfaceId"]
    ec2.modify_network_interface_attribute(NetworkInterfaceId=eni, SourceDestCheck={"Value": check})
    yield {"Ref": eni, "PrimaryPrivateIpAddress": address}
    ec2.delete_network_interface(NetworkInterfaceId=eni)


def _connect_endpoint(account: Account, name: str, properties: Properties) -> Life:
    """moto has no such endpoints. This is the interface that EC2 creates for one."""
    interface = {"SubnetId": properties["SubnetId"], "GroupSet": properties["SecurityGroupIds"]}
    return _interface(account, name, interface)


def _key_pair(account: Account, _name: str, properties: Properties) -> Life:
    account.ec2.import_key_pair(**properties)
    yield {"Ref": properties["KeyName"]}
    account.ec2.delete_key_pair(KeyName=properties["KeyName"])


def _launch_template(account: Account, name: str, properties: Properties) -> Life:
    created = account.ec2.create_launch_template(LaunchTemplateName=name, **properties)
    template = created["LaunchTemplate"]["LaunchTemplateId"]
    yield {"Ref": template}
    account.ec2.delete_launch_template(LaunchTemplateId=template)


def _instance(account: Account, _name: str, properties: Properties) -> Life:
    rest = _tagged("instance", properties)
    if "IamInstanceProfile" in rest:
        rest["IamInstanceProfile"] = {"Name": rest["IamInstanceProfile"]}
    for interface in rest["NetworkInterfaces"]:
        interface["DeviceIndex"] = int(interface["DeviceIndex"])
    # moto does not take these settings from a launch template.
    template = rest["LaunchTemplate"]
    (version,) = account.ec2.describe_launch_template_versions(
        LaunchTemplateId=template["LaunchTemplateId"], Versions=[template["Version"]]
    )["LaunchTemplateVersions"]
    for key in ("MetadataOptions", "BlockDeviceMappings"):
        rest.setdefault(key, version["LaunchTemplateData"][key])
    (instance,) = account.ec2.run_instances(MinCount=1, MaxCount=1, **rest)["Instances"]
    yield {"Ref": instance["InstanceId"]}
    account.terminate(instance["InstanceId"])


def _role(account: Account, name: str, properties: Properties) -> Life:
    rest = dict(properties)
    policy.check_parameters(rest)
    rest["AssumeRolePolicyDocument"] = json.dumps(rest["AssumeRolePolicyDocument"])
    inline = [
        _role_policy(account, name, {"RoleName": name, **item}) for item in rest.pop("Policies")
    ]
    account.iam.create_role(RoleName=name, **rest)
    for life in inline:
        next(life)
    yield {"Ref": name}
    for life in inline:
        next(life, None)
    account.iam.delete_role(RoleName=name)


def _role_policy(account: Account, name: str, properties: Properties) -> Life:
    rest = dict(properties)
    policy.check_parameters(rest)
    document = json.dumps(rest.pop("PolicyDocument"))
    account.iam.put_role_policy(PolicyDocument=document, **rest)
    yield {"Ref": name}
    account.iam.delete_role_policy(**rest)


def _instance_profile(account: Account, name: str, properties: Properties) -> Life:
    rest = dict(properties)
    (role,) = rest.pop("Roles")
    account.iam.create_instance_profile(InstanceProfileName=name, **rest)
    account.iam.add_role_to_instance_profile(InstanceProfileName=name, RoleName=role)
    yield {"Ref": name}
    account.iam.remove_role_from_instance_profile(InstanceProfileName=name, RoleName=role)
    account.iam.delete_instance_profile(InstanceProfileName=name)


def _secret(account: Account, name: str, properties: Properties) -> Life:
    manager, rest = account.cloud.client("secretsmanager", account.region), dict(properties)
    password = manager.get_random_password(**rest.pop("GenerateSecretString"))["RandomPassword"]
    arn = manager.create_secret(Name=name, SecretString=password, **rest)["ARN"]
    yield {"Ref": arn}
    manager.delete_secret(SecretId=arn, ForceDeleteWithoutRecovery=True)


def _handle(account: Account, name: str, _properties: Properties) -> Life:
    # Like a real presigned URL, this one has characters that a shell must not see unquoted.
    query = f"Expires=86400&Signature={secrets.token_hex()}%3D"
    url = f"https://{signal_host(account.region)}/stack%3A{name}?{query}"
    account.signals[url] = {}
    yield {"Ref": url}
    del account.signals[url]


def _wait_condition(_account: Account, name: str, _properties: Properties) -> Life:
    """The stack waits, because the machines boot only after all resources exist."""
    yield {"Ref": name}


WAIT_CONDITION = "AWS::CloudFormation::WaitCondition"
TYPES: dict[str, Callable[[Account, str, Properties], Life]] = {
    WAIT_CONDITION: _wait_condition,
    "AWS::CloudFormation::WaitConditionHandle": _handle,
    "AWS::EC2::EIP": _elastic_ip,
    "AWS::EC2::EIPAssociation": _elastic_ip_association,
    "AWS::EC2::Instance": _instance,
    "AWS::EC2::InstanceConnectEndpoint": _connect_endpoint,
    "AWS::EC2::InternetGateway": _gateway,
    "AWS::EC2::KeyPair": _key_pair,
    "AWS::EC2::LaunchTemplate": _launch_template,
    "AWS::EC2::NetworkInterface": _interface,
    "AWS::EC2::Route": _route,
    "AWS::EC2::RouteTable": _route_table,
    "AWS::EC2::SecurityGroup": _security_group,
    "AWS::EC2::SecurityGroupIngress": _ingress,
    "AWS::EC2::Subnet": _subnet,
    "AWS::EC2::SubnetRouteTableAssociation": _table_association,
    "AWS::EC2::VPC": _vpc,
    "AWS::EC2::VPCGatewayAttachment": _gateway_attachment,
    "AWS::IAM::InstanceProfile": _instance_profile,
    "AWS::IAM::Role": _role,
    "AWS::IAM::RolePolicy": _role_policy,
    "AWS::SecretsManager::Secret": _secret,
}
