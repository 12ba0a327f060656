# SPDX-License-Identifier: GPL-2.0-or-later
AWSTemplateFormatVersion: "2010-09-09"
Description: >-
  ocf-aws: a Pacemaker cluster of two nodes in two Availability Zones, with fencing, a web server behind a
  virtual IP address, and a client

Metadata:
  AWS::CloudFormation::Interface:
    ParameterGroups:
      - Label: {default: Software}
        Parameters: [ImageId, Package, PackageSha256, SetupTimeout]
      - Label: {default: Instances}
        Parameters: [SshPublicKey, NodeType, ClientType, VolumeKeyArn]
      - Label: {default: Network}
        Parameters: [VirtualIp, VpcCidr, Zone1, Zone2]
      - Label: {default: Existing VPC (leave empty for a new one)}
        Parameters: [VpcId, Subnet1Id, Subnet2Id, RouteTable1Id, RouteTable2Id]

Parameters:
  # Not an SSM parameter with the latest image, which would change with each update of the stack.
  ImageId:
    Description: Debian's image of the release that the package was built on
    Type: AWS::EC2::Image::Id
    ConstraintDescription: must be the id of an image in this region
  Package:
    Description: The Debian package of ocf-aws in S3, as BUCKET/KEY
    Type: String
    AllowedPattern: '[a-z0-9][a-z0-9.-]{2,62}/[A-Za-z0-9_.+/-]+'
    ConstraintDescription: must be BUCKET/KEY without s3://, with only letters, digits and _.+/- in the key
  PackageSha256:
    Description: The checksum of the package
    Type: String
    AllowedPattern: '[0-9a-f]{64}'
    ConstraintDescription: must be the 64 hexadecimal digits that sha256sum prints
  SetupTimeout:
    Description: The stack fails if the cluster does not serve the client after so many seconds
    Type: Number
    Default: 1200
    MinValue: 30
    MaxValue: 7200
    ConstraintDescription: must be from 30 to 7200 seconds
  SshPublicKey:
    Description: The public key with which the user admin logs in
    Type: String
    AllowedPattern: 'ssh-(ed25519|rsa) [A-Za-z0-9+/=]+( .*)?'
    ConstraintDescription: must be the line of a public key that begins with ssh-ed25519 or ssh-rsa
  NodeType:
    Description: The instance type of the nodes
    Type: String
    Default: t3.small
    AllowedPattern: '[a-z][a-z0-9-]*\.[a-z0-9-]+'
    ConstraintDescription: must be an instance type such as t3.small
  ClientType:
    Description: The instance type of the client
    Type: String
    Default: t3.micro
    AllowedPattern: '[a-z][a-z0-9-]*\.[a-z0-9-]+'
    ConstraintDescription: must be an instance type such as t3.micro
  VolumeKeyArn:
    Description: A customer managed key for the volumes; empty for the AWS managed key aws/ebs
    Type: String
    Default: ""
    AllowedPattern: '(arn:[a-z-]+:kms:[a-z0-9-]+:\d{12}:key/[a-z0-9-]+)?'
    ConstraintDescription: must be empty, or the ARN of a KMS key (not of an alias)
  VirtualIp:
    Description: The address of the web server, outside the networks of the VPC
    Type: String
    Default: 10.1.0.10
    AllowedPattern: '((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)\.){3}(25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)'
    ConstraintDescription: must be an IPv4 address without a prefix length, such as 10.1.0.10
  VpcCidr:
    Description: The network of the new or existing VPC; only this network reaches ssh and the web server
    Type: String
    Default: 10.0.0.0/16
    AllowedPattern: '(10\.\d{1,3}|172\.(1[6-9]|2\d|3[01])|192\.168)\.\d{1,3}\.0/(1[6-9]|2[0-4])'
    ConstraintDescription: must be a private network (RFC 1918) from /16 to /24, such as 10.0.0.0/16
  Zone1:
    Description: The Availability Zone of n1 and the client in a new VPC; empty for the first of the region
    Type: String
    Default: ""
    AllowedPattern: '([a-z-]+-\d+[a-z])?'
    ConstraintDescription: must be empty, or an Availability Zone such as ap-northeast-1a
  Zone2:
    Description: The Availability Zone of n2 in a new VPC; empty for the second of the region
    Type: String
    Default: ""
    AllowedPattern: '([a-z-]+-\d+[a-z])?'
    ConstraintDescription: must be empty, or an Availability Zone such as ap-northeast-1c
  VpcId:
    Description: An existing VPC, whose subnets reach the APIs of AWS and Debian's mirrors without a proxy
    Type: String
    Default: ""
    AllowedPattern: '(vpc-[0-9a-f]{8,17})?'
    ConstraintDescription: must be empty, or the id of a VPC
  Subnet1Id:
    Description: The subnet of n1 and the client
    Type: String
    Default: ""
    AllowedPattern: '(subnet-[0-9a-f]{8,17})?'
    ConstraintDescription: must be empty, or the id of a subnet
  Subnet2Id:
    Description: The subnet of n2, in another Availability Zone
    Type: String
    Default: ""
    AllowedPattern: '(subnet-[0-9a-f]{8,17})?'
    ConstraintDescription: must be empty, or the id of a subnet
  RouteTable1Id:
    Description: The route table of the first subnet
    Type: String
    Default: ""
    AllowedPattern: '(rtb-[0-9a-f]{8,17})?'
    ConstraintDescription: must be empty, or the id of a route table
  RouteTable2Id:
    Description: The route table of the second subnet, which may be the same
    Type: String
    Default: ""
    AllowedPattern: '(rtb-[0-9a-f]{8,17})?'
    ConstraintDescription: must be empty, or the id of a route table

Rules:
  ExistingVpc:
    RuleCondition: !Not [!Equals [!Ref VpcId, ""]]
    Assertions:
      - AssertDescription: VpcId needs Subnet1Id, Subnet2Id, RouteTable1Id and RouteTable2Id
        Assert: !And
          - !Not [!Equals [!Ref Subnet1Id, ""]]
          - !Not [!Equals [!Ref Subnet2Id, ""]]
          - !Not [!Equals [!Ref RouteTable1Id, ""]]
          - !Not [!Equals [!Ref RouteTable2Id, ""]]
      - AssertDescription: Subnet1Id and Subnet2Id must differ
        Assert: !Not [!Equals [!Ref Subnet1Id, !Ref Subnet2Id]]
  OwnVpc:
    RuleCondition: !Equals [!Ref VpcId, ""]
    Assertions:
      - AssertDescription: Subnet1Id, Subnet2Id, RouteTable1Id and RouteTable2Id need VpcId
        Assert: !And
          - !Equals [!Ref Subnet1Id, ""]
          - !Equals [!Ref Subnet2Id, ""]
          - !Equals [!Ref RouteTable1Id, ""]
          - !Equals [!Ref RouteTable2Id, ""]
  Zones:
    RuleCondition: !Or [!Not [!Equals [!Ref Zone1, ""]], !Not [!Equals [!Ref Zone2, ""]]]
    Assertions:
      - AssertDescription: Zone1 and Zone2 must both be empty, or name two different zones
        Assert: !And
          - !Not [!Equals [!Ref Zone1, ""]]
          - !Not [!Equals [!Ref Zone2, ""]]
          - !Not [!Equals [!Ref Zone1, !Ref Zone2]]

Conditions:
  # By the rules above these are all empty, or none is.
  NewVpc: !Or [!Equals [!Ref VpcId, ""], !Equals [!Ref Subnet1Id, ""], !Equals [!Ref Subnet2Id, ""]]
  DefaultZones: !Equals [!Ref Zone1, ""]
  TwoRouteTables: !Or [!Condition NewVpc, !Not [!Equals [!Ref RouteTable1Id, !Ref RouteTable2Id]]]
  OwnVolumeKey: !Not [!Equals [!Ref VolumeKeyArn, ""]]

Resources:
  # --- A new VPC ---

  Vpc:
    Type: AWS::EC2::VPC
    Condition: NewVpc
    Properties:
      CidrBlock: !Ref VpcCidr
      Tags: [{Key: Name, Value: !Ref AWS::StackName}]
  Gateway:
    Type: AWS::EC2::InternetGateway
    Condition: NewVpc
  GatewayAttachment:
    Type: AWS::EC2::VPCGatewayAttachment
    Condition: NewVpc
    Properties:
      VpcId: !Ref Vpc
      InternetGatewayId: !Ref Gateway

  Subnet1:
    Type: AWS::EC2::Subnet
    Condition: NewVpc
    Properties:
      VpcId: !Ref Vpc
      CidrBlock: !Select [0, !Cidr [!Ref VpcCidr, 2, 7]]
      AvailabilityZone: !If [DefaultZones, !Select [0, !GetAZs ""], !Ref Zone1]
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-1"}]
  RouteTable1:
    Type: AWS::EC2::RouteTable
    Condition: NewVpc
    Properties:
      VpcId: !Ref Vpc
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-1"}]
  Subnet1Table:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: NewVpc
    Properties:
      SubnetId: !Ref Subnet1
      RouteTableId: !Ref RouteTable1
  DefaultRoute1:
    Type: AWS::EC2::Route
    Condition: NewVpc
    DependsOn: GatewayAttachment
    Properties:
      RouteTableId: !Ref RouteTable1
      DestinationCidrBlock: 0.0.0.0/0
      GatewayId: !Ref Gateway

  Subnet2:
    Type: AWS::EC2::Subnet
    Condition: NewVpc
    Properties:
      VpcId: !Ref Vpc
      CidrBlock: !Select [1, !Cidr [!Ref VpcCidr, 2, 7]]
      AvailabilityZone: !If [DefaultZones, !Select [1, !GetAZs ""], !Ref Zone2]
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-2"}]
  RouteTable2:
    Type: AWS::EC2::RouteTable
    Condition: NewVpc
    Properties:
      VpcId: !Ref Vpc
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-2"}]
  Subnet2Table:
    Type: AWS::EC2::SubnetRouteTableAssociation
    Condition: NewVpc
    Properties:
      SubnetId: !Ref Subnet2
      RouteTableId: !Ref RouteTable2
  DefaultRoute2:
    Type: AWS::EC2::Route
    Condition: NewVpc
    DependsOn: GatewayAttachment
    Properties:
      RouteTableId: !Ref RouteTable2
      DestinationCidrBlock: 0.0.0.0/0
      GatewayId: !Ref Gateway

  # The public addresses are for outbound connections only. They cost less than a NAT gateway in each zone.
  Node1Address:
    Type: AWS::EC2::EIP
    Condition: NewVpc
    DependsOn: GatewayAttachment
    Properties: {Domain: vpc}
  Node1Outbound:
    Type: AWS::EC2::EIPAssociation
    Condition: NewVpc
    DependsOn: [Subnet1Table, DefaultRoute1]
    Properties:
      AllocationId: !GetAtt Node1Address.AllocationId
      NetworkInterfaceId: !Ref Node1Interface
  Node2Address:
    Type: AWS::EC2::EIP
    Condition: NewVpc
    DependsOn: GatewayAttachment
    Properties: {Domain: vpc}
  Node2Outbound:
    Type: AWS::EC2::EIPAssociation
    Condition: NewVpc
    DependsOn: [Subnet2Table, DefaultRoute2]
    Properties:
      AllocationId: !GetAtt Node2Address.AllocationId
      NetworkInterfaceId: !Ref Node2Interface
  ClientAddress:
    Type: AWS::EC2::EIP
    Condition: NewVpc
    DependsOn: GatewayAttachment
    Properties: {Domain: vpc}
  ClientOutbound:
    Type: AWS::EC2::EIPAssociation
    Condition: NewVpc
    DependsOn: [Subnet1Table, DefaultRoute1]
    Properties:
      AllocationId: !GetAtt ClientAddress.AllocationId
      NetworkInterfaceId: !Ref ClientInterface

  # A VPC can have only one such endpoint, so the stack adds none to an existing VPC.
  SshEndpoint:
    Type: AWS::EC2::InstanceConnectEndpoint
    Condition: NewVpc
    Properties:
      SubnetId: !Ref Subnet1
      SecurityGroupIds: [!Ref SshEndpointGroup]
      PreserveClientIp: false
  SshEndpointGroup:
    Type: AWS::EC2::SecurityGroup
    Condition: NewVpc
    Properties:
      GroupDescription: EC2 Instance Connect Endpoint
      VpcId: !Ref Vpc
      SecurityGroupEgress:
        - {Description: ssh, IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref VpcCidr}

  # --- Security groups, interfaces and the routes of the virtual address ---

  NodeGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Cluster nodes
      VpcId: !If [NewVpc, !Ref Vpc, !Ref VpcId]
      SecurityGroupIngress:
        - {Description: ssh, IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref VpcCidr}
        - {Description: web server, IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: !Ref VpcCidr}
        # The standby pings the virtual address. For ICMP, FromPort is the type: echo request.
        - {Description: ping, IpProtocol: icmp, FromPort: 8, ToPort: -1, CidrIp: !Ref VpcCidr}
  PcsIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: pcs
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: tcp
      FromPort: 2224
      ToPort: 2224
  CorosyncIngress:
    Type: AWS::EC2::SecurityGroupIngress
    Properties:
      Description: Corosync
      GroupId: !Ref NodeGroup
      SourceSecurityGroupId: !Ref NodeGroup
      IpProtocol: udp
      FromPort: 5405
      ToPort: 5405
  ClientGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Client of the cluster
      VpcId: !If [NewVpc, !Ref Vpc, !Ref VpcId]
      SecurityGroupIngress:
        - {Description: ssh, IpProtocol: tcp, FromPort: 22, ToPort: 22, CidrIp: !Ref VpcCidr}

  # The check is off from the start, so the nodes need no permission to change interfaces.
  Node1Interface:
    Type: AWS::EC2::NetworkInterface
    Properties:
      SubnetId: !If [NewVpc, !Ref Subnet1, !Ref Subnet1Id]
      GroupSet: [!Ref NodeGroup]
      SourceDestCheck: false
  Node2Interface:
    Type: AWS::EC2::NetworkInterface
    Properties:
      SubnetId: !If [NewVpc, !Ref Subnet2, !Ref Subnet2Id]
      GroupSet: [!Ref NodeGroup]
      SourceDestCheck: false
  ClientInterface:
    Type: AWS::EC2::NetworkInterface
    Properties:
      SubnetId: !If [NewVpc, !Ref Subnet1, !Ref Subnet1Id]
      GroupSet: [!Ref ClientGroup]

  # The cluster changes the targets. CloudFormation leaves them alone while these properties stay the same.
  VirtualIpRoute1:
    Type: AWS::EC2::Route
    Properties:
      RouteTableId: !If [NewVpc, !Ref RouteTable1, !Ref RouteTable1Id]
      DestinationCidrBlock: !Sub ${VirtualIp}/32
      NetworkInterfaceId: !Ref Node1Interface
  VirtualIpRoute2:
    Type: AWS::EC2::Route
    Condition: TwoRouteTables
    Properties:
      RouteTableId: !If [NewVpc, !Ref RouteTable2, !Ref RouteTable2Id]
      DestinationCidrBlock: !Sub ${VirtualIp}/32
      NetworkInterfaceId: !Ref Node1Interface

  # --- Password and permissions ---

  Password:
    Type: AWS::SecretsManager::Secret
    DeletionPolicy: Delete
    UpdateReplacePolicy: Delete
    Properties:
      Description: !Sub Password of the user hacluster in the stack ${AWS::StackName}
      GenerateSecretString: {PasswordLength: 32, ExcludePunctuation: true}

  NodeRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Principal: {Service: ec2.amazonaws.com}
            Action: sts:AssumeRole
      Policies:
        - PolicyName: setup
          PolicyDocument:
            Version: "2012-10-17"
            Statement:
              - Sid: ReadPackage
                Effect: Allow
                Action: s3:GetObject
                Resource: !Sub arn:${AWS::Partition}:s3:::${Package}
              - Sid: ReadPassword
                Effect: Allow
                Action: secretsmanager:GetSecretValue
                Resource: !Ref Password
  NodeProfile:
    Type: AWS::IAM::InstanceProfile
    Properties:
      Roles: [!Ref NodeRole]

  # The policies of route-table-vip and fence_ec2_instance. They name the instances, which need the role first.
  AgentPolicy:
    Type: AWS::IAM::RolePolicy
    Properties:
      RoleName: !Ref NodeRole
      PolicyName: agents
      PolicyDocument:
        Version: "2012-10-17"
        Statement:
          # IAM cannot limit these actions to resources.
          - Sid: Read
            Effect: Allow
            Action:
              - ec2:DescribeInstances
              - ec2:DescribeNetworkInterfaces
              - ec2:DescribeRouteTables
              - ec2:DescribeSpotInstanceRequests
            Resource: "*"
            Condition:
              StringEquals: {"aws:RequestedRegion": !Ref AWS::Region}
          - Sid: MoveRoutes
            Effect: Allow
            Action: ec2:ReplaceRoute
            Resource:
              - !Sub
                - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Table}
                - Table: !If [NewVpc, !Ref RouteTable1, !Ref RouteTable1Id]
              - !Sub
                - arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:route-table/${Table}
                - Table: !If [NewVpc, !Ref RouteTable2, !Ref RouteTable2Id]
          - Sid: FenceNodes
            Effect: Allow
            Action: [ec2:DescribeInstanceAttribute, ec2:StartInstances, ec2:StopInstances]
            Resource:
              - !Sub arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/${Node1}
              - !Sub arn:${AWS::Partition}:ec2:${AWS::Region}:${AWS::AccountId}:instance/${Node2}
          # A start always needs the permission on its instance, too.
          - Sid: StartNodesWithLicenses
            Effect: Allow
            Action: ec2:StartInstances
            Resource:
              - !Sub arn:${AWS::Partition}:license-manager:${AWS::Region}:*:license-configuration:*
              - !Sub arn:${AWS::Partition}:resource-groups:${AWS::Region}:*:group/*
          - !If
            - OwnVolumeKey
            - Sid: StartNodesWithEncryptedVolumes
              Effect: Allow
              Action: kms:CreateGrant
              Resource: !Ref VolumeKeyArn
              Condition:
                Bool: {"kms:GrantIsForAWSResource": "true"}
            - !Ref AWS::NoValue

  # --- Instances ---

  SshKey:
    Type: AWS::EC2::KeyPair
    Properties:
      KeyName: !Ref AWS::StackName
      PublicKeyMaterial: !Ref SshPublicKey

  # The instances use version 1 of the launch templates for ever. An update of the stack adds a version, and
  # so never replaces or restarts both nodes at once.
  NodeTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref NodeType
        KeyName: !Ref SshKey
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        # Without KmsKeyId the account's default key would apply, which the role may be unable to use.
        BlockDeviceMappings:
          - DeviceName: /dev/xvda
            Ebs:
              VolumeType: gp3
              VolumeSize: 8
              DeleteOnTermination: true
              Encrypted: true
              KmsKeyId: !If [OwnVolumeKey, !Ref VolumeKeyArn, alias/aws/ebs]
        UserData:
          Fn::Base64: !Sub |
            #!/bin/sh
            set -eu
            log=/var/log/ocf-aws-setup.log
            exec >"$log" 2>&1
            export AWS_DEFAULT_REGION=${AWS::Region} DEBIAN_FRONTEND=noninteractive
            case " $(hostname -I) " in
            *" ${Node1Interface.PrimaryPrivateIpAddress} "*) name=n1 ;;
            *) name=n2 ;;
            esac

            # A stack that fails deletes its instances, so the reason contains the end of the log.
            report() {
                if [ $? -eq 0 ]; then status=SUCCESS; else status=FAILURE; fi
                reason=$(tail -n 3 "$log" | tr -c ' -~' ' ' | tr -d '"\134' | tail -c 500)
                printf '{"Status":"%s","UniqueId":"%s","Reason":"%s: %s","Data":"%s"}' \
                    "$status" "$name" "$name" "$reason" "$name" |
                    curl -fsS --retry 10 -X PUT -H Content-Type: --data-binary @- '${SetupHandle}'
            }
            trap report EXIT

            # The security group would keep the client out, and the stack would only time out.
            client=${ClientInterface.PrimaryPrivateIpAddress}
            inside='import ipaddress as ip, sys; sys.exit(ip.ip_address(sys.argv[1]) not in ip.ip_network(sys.argv[2], False))'
            if ! python3 -c "$inside" "$client" ${VpcCidr}; then
                echo "VpcCidr=${VpcCidr} does not contain the client $client; allowed is the network of the VPC"
                exit 1
            fi

            # Debian's daily jobs may hold the locks of apt, and a new role takes a while to work.
            retry() {
                for pause in 2 5 15 30; do
                    "$@" && return
                    sleep "$pause"
                done
                "$@"
            }
            install_packages() {
                retry apt-get -q -y -o DPkg::Lock::Timeout=300 --no-install-recommends install "$@"
            }

            retry apt-get -q --error-on=any update
            install_packages awscli
            cd "$(mktemp -d)"
            retry aws s3 cp --only-show-errors 's3://${Package}' ocf-aws.deb
            echo '${PackageSha256}  ocf-aws.deb' | sha256sum --check
            install_packages ./ocf-aws.deb corosync pacemaker pacemaker-cli-utils pcs resource-agents \
                nginx-light nftables
            /usr/share/ocf-aws/cloudformation/set-up-node.sh "$name" \
                ${Node1Interface.PrimaryPrivateIpAddress} ${Node2Interface.PrimaryPrivateIpAddress} \
                ${VirtualIp} "$client" '${Password}'
  ClientTemplate:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: !Ref ImageId
        InstanceType: !Ref ClientType
        KeyName: !Ref SshKey
        MetadataOptions: {HttpTokens: required, HttpPutResponseHopLimit: 1}
        BlockDeviceMappings:
          - DeviceName: /dev/xvda
            Ebs:
              VolumeType: gp3
              VolumeSize: 8
              DeleteOnTermination: true
              Encrypted: true
              KmsKeyId: !If [OwnVolumeKey, !Ref VolumeKeyArn, alias/aws/ebs]
        UserData:
          Fn::Base64: !Sub |
            #!/bin/sh
            until curl -fs -m 2 -o /dev/null http://${VirtualIp}/; do
                sleep 1
            done
            echo '{"Status":"SUCCESS","UniqueId":"client","Reason":"served","Data":"client"}' |
                curl -fsS --retry 10 -X PUT -H Content-Type: --data-binary @- '${SetupHandle}'

  # DependsOn cannot have a condition. A reference in Metadata makes a resource wait in the same way.
  Node1:
    Type: AWS::EC2::Instance
    Metadata: {After: !If [NewVpc, !Ref Node1Outbound, ""]}
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref NodeTemplate, Version: "1"}
      IamInstanceProfile: !Ref NodeProfile
      NetworkInterfaces: [{DeviceIndex: "0", NetworkInterfaceId: !Ref Node1Interface}]
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-n1"}]
  Node2:
    Type: AWS::EC2::Instance
    Metadata: {After: !If [NewVpc, !Ref Node2Outbound, ""]}
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref NodeTemplate, Version: "1"}
      IamInstanceProfile: !Ref NodeProfile
      NetworkInterfaces: [{DeviceIndex: "0", NetworkInterfaceId: !Ref Node2Interface}]
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-n2"}]
  Client:
    Type: AWS::EC2::Instance
    Metadata: {After: !If [NewVpc, !Ref ClientOutbound, ""]}
    Properties:
      LaunchTemplate: {LaunchTemplateId: !Ref ClientTemplate, Version: "1"}
      NetworkInterfaces: [{DeviceIndex: "0", NetworkInterfaceId: !Ref ClientInterface}]
      Tags: [{Key: Name, Value: !Sub "${AWS::StackName}-client"}]

  # Each node reports when it has checked the running cluster, and the client when it has got an answer.
  SetupHandle:
    Type: AWS::CloudFormation::WaitConditionHandle
  Setup:
    Type: AWS::CloudFormation::WaitCondition
    # AgentPolicy comes after the nodes. At deletion it goes before them, so neither can fence the other.
    DependsOn: [AgentPolicy, Client]
    Properties:
      Handle: !Ref SetupHandle
      Count: 3
      Timeout: !Ref SetupTimeout

Outputs:
  Login:
    Description: Log in to n1, from the source tree
    Value: !Sub ssh -F xml/cloudformation/ssh_config ${Node1}
  AcceptanceTest:
    Description: Check the cluster, from the source tree; add --disrupt to test its failover
    Value: !Sub >-
      cts/ocf-aws-acceptance --ssh 'ssh -F xml/cloudformation/ssh_config' --client ${Client} ${Node1} ${Node2}
  WebServer:
    Description: Answers inside the VPC with the name of the active node
    Value: !Sub http://${VirtualIp}/
  PasswordSecret:
    Description: The secret with the password of the user hacluster
    Value: !Ref Password
  CostPerHour:
    Description: An estimate for the default parameters in Tokyo, without tax and data transfer
    Value: USD 0.09
  Delete:
    Description: Delete all that the stack has created
    Value: !Sub aws cloudformation delete-stack --region ${AWS::Region} --stack-name ${AWS::StackName}
