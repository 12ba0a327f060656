# SPDX-License-Identifier: GPL-2.0-or-later
"""Instances that come and go while a lab runs. This is AWS's part; lab.rebuild switches the machines."""

from typing import Any

from lab.aws import addresses, instances, launch
from lab.aws.cloud import Cloud
from lab.aws.errors import AwsError

_ENDED = ("shutting-down", "terminated")


def _cause(action: str) -> dict[str, Any]:
    return {"node": None, "service": "ec2", "action": action}


class Turnover:
    """Launches, terminates and replaces instances. Methods raise AwsError, and then change nothing.

    `machines` are the entries of `topology` for the machines that are instances, by name.
    """

    def __init__(
        self, cloud: Cloud, topology: dict[str, Any], machines: dict[str, dict[str, Any]]
    ) -> None:
        self._cloud = cloud
        self._topology = topology
        self._machines = machines

    def find(self, instance_id: str) -> Any | None:
        """Return an instance of any region; None if EC2 does not list it."""
        with self._cloud.lock:
            backends = [self._cloud.backend("ec2", region) for region in self._cloud.regions]
            found = (backend.get_instance_by_id(instance_id) for backend in backends)
            return next(filter(None, found), None)

    def launch(self, like: str, address: str | None, tags: dict[str, str]) -> str:
        """Create an instance without a machine in the subnet of a machine; returns its id."""
        machine = self._machines[like]
        region, subnet = machine["region"], self._subnet(machine, machine["subnet"])
        with self._cloud.change(_cause("RunInstances")):
            if address is None:
                address = self._free_address(subnet)
            addresses.require_usable(subnet, address)
            for interface in self._left_over(subnet, address):
                interface.delete()
            eni = self._cloud.client("ec2", region).create_network_interface(
                SubnetId=subnet.id, PrivateIpAddress=address
            )["NetworkInterface"]["NetworkInterfaceId"]
            return launch.instance(self._cloud, region, [eni], tags)

    def terminate(self, instance: Any) -> None:
        """Terminate an instance at once, and delete its interfaces. Its machine must be off."""
        with self._cloud.change(_cause("TerminateInstances")):
            self._terminate(instance)

    def replace(self, name: str, keep_predecessor: bool, dry_run: bool = False) -> str:
        """Give a machine that is off a new instance and new interfaces with the same addresses.
        Returns the id of its instance. With `dry_run` this only checks that it is possible.
        """
        machine = self._machines[name]
        with self._cloud.change(_cause("RunInstances")):
            old = self.find(machine["instance"])
            if keep_predecessor and (old is None or old.state in _ENDED):
                text = f"The instance of {name} is terminated, so it cannot stay as a stopped one"
                raise AwsError("IncorrectInstanceState", text)
            left_over = {
                interface
                for eni in machine["enis"]
                for interface in self._left_over(
                    self._subnet(machine, eni["subnet"]), eni["ip"], besides=old
                )
            }
            if dry_run:
                return machine["instance"]
            for interface in left_over:
                interface.delete()
            if keep_predecessor:
                self._set_aside(old)
            elif old is not None:
                self._terminate(old)
            machine["enis"] = launch.interfaces(self._cloud, self._vpc(machine), name, machine)
            enis = [eni["id"] for eni in machine["enis"]]
            machine["instance"] = launch.instance(
                self._cloud, machine["region"], enis, {}, machine.get("role")
            )
            self._cloud.owners[machine["instance"]] = name
            return machine["instance"]

    def _terminate(self, instance: Any) -> None:
        self._cloud.owners.pop(instance.id, None)
        interfaces = list(instance.nics.values())
        if instance.state not in _ENDED:
            ec2 = self._cloud.client("ec2", instance.ec2_backend.region_name)
            ec2.terminate_instances(InstanceIds=[instance.id])
        instances.set_state(instance, instances.TERMINATED)
        for interface in interfaces:
            if interface.id in instance.ec2_backend.enis:
                interface.delete()

    def _set_aside(self, instance: Any) -> None:
        """Stop an instance, take its machine away, and give it other addresses."""
        self._cloud.owners.pop(instance.id, None)
        instance.stop()
        for interface in instance.nics.values():
            addresses.renumber(interface, self._free_address(interface.subnet))

    def _vpc(self, machine: dict[str, Any]) -> dict[str, Any]:
        return self._topology["regions"][machine["region"]]["vpcs"][machine["vpc"]]

    def _subnet(self, machine: dict[str, Any], name: str) -> Any:
        backend = self._cloud.backend("ec2", machine["region"])
        return backend.get_subnet(self._vpc(machine)["subnets"][name]["id"])

    def _free_address(self, subnet: Any) -> str:
        """Return an address that no interface has, and that no machine will need again."""
        planned = {eni["ip"] for machine in self._machines.values() for eni in machine["enis"]}
        return addresses.free_address(subnet, planned)

    def _left_over(self, subnet: Any, address: str, besides: Any = None) -> list[Any]:
        """Return the interface of a terminated machine that still has an address, if there is one:
        TerminateInstances only detaches it. Raises AwsError if the address is in use, except by the
        instance `besides`.
        """
        holder = addresses.holders(subnet).get(address)
        if holder is None or (besides is not None and holder.instance is besides):
            return []
        of_machines = {eni["id"] for machine in self._machines.values() for eni in machine["enis"]}
        if holder.instance is not None or holder.id not in of_machines:
            user = holder.instance.id if holder.instance else holder.id
            raise AwsError("InvalidIPAddress.InUse", f"Address {address} is in use by {user}.")
        return [holder]
