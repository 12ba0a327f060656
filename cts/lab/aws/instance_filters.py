# SPDX-License-Identifier: GPL-2.0-or-later
"""The filters of DescribeInstances; moto 5.2.5 lacks some, and the wildcards of all."""

import fnmatch
from collections.abc import Callable
from typing import Any

import moto.ec2.utils
from moto.ec2.exceptions import FilterNotImplementedError
from moto.ec2.models.instances import Instance

from lab.aws import addresses


def _of_interfaces(values: Callable[[Any], list[str]]) -> Callable[[Instance], list[Any]]:
    return lambda instance: [value for nic in instance.nics.values() for value in values(nic)]


# The values of an instance, for filters that moto lacks.
_VALUES: dict[str, Callable[[Instance], list[Any]]] = {
    "instance-lifecycle": lambda instance: [instance.__dict__.get("instance_lifecycle")],
    "ipv6-address": _of_interfaces(addresses.ipv6_addresses),
    "network-interface.addresses.private-ip-address": _of_interfaces(addresses.private_addresses),
    "network-interface.ipv6-addresses.ipv6-address": _of_interfaces(addresses.ipv6_addresses),
    "network-interface.network-interface-id": _of_interfaces(lambda nic: [nic.id]),
    "spot-instance-request-id": lambda instance: [
        instance.__dict__.get("spot_instance_request_id")
    ],
}


def _values(instance: Instance, name: str) -> list[Any]:
    if name in _VALUES:
        return _VALUES[name](instance)
    attribute = moto.ec2.utils.filter_dict_attribute_mapping.get(name)
    if attribute is None:
        raise FilterNotImplementedError(name, "DescribeInstances")
    value = moto.ec2.utils.get_object_value(instance, attribute)
    return value if isinstance(value, list) else [value]


def _passes(instance: Instance, filters: dict[str, list[str]]) -> bool:
    """Return whether an instance has one of the wanted values of each filter."""
    for name, wanted in filters.items():
        if moto.ec2.utils.is_tag_filter(name):
            if not moto.ec2.utils.tag_filter_matches(instance, name, wanted):
                return False
            continue
        found = [
            str(value).lower() if isinstance(value, bool) else value
            for value in _values(instance, name)
            if value is not None
        ]
        if not any(fnmatch.fnmatchcase(value, item) for value in found for item in wanted):
            return False
    return True


def install() -> None:
    """Replace moto's filters in this process."""
    moto.ec2.utils.passes_filter_dict = _passes
