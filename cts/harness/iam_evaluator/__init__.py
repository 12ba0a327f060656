# SPDX-License-Identifier: GPL-2.0-or-later
"""Judges IAM policies by the requests of a lab, with an evaluator that is not the lab's own.

The evaluator, iam-simulate, decides, and its data says which types of resources an action has, and
how their ARNs look. This module adds only which objects a request touches.
"""

import json
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from lab.aws.cloud import ACCOUNT
from lab.handle import Lab
from lab.state import REPOSITORY

# `cts/deps iam` installs it.
INSTALLED = REPOSITORY / "build" / "iam-evaluator"
Policy = dict[str, Any]

_PREFIXES = {
    "eipalloc": "elastic-ip",
    "eni": "network-interface",
    "i": "instance",
    "rtb": "route-table",
    "sg": "security-group",
    "subnet": "subnet",
    "tgw-attach": "transit-gateway-attachment",
    "tgw-rtb": "transit-gateway-route-table",
}
_ID = re.compile(rf"(?<![\w-])({'|'.join(_PREFIXES)})-[0-9a-f]{{8,17}}\b")
# Any instance may have these, although those of the lab do not. No call changes them.
_OF_INSTANCES = {"license-configuration": "lic-0123456789abcdef", "group": "hosts"}
# Types that an action touches only if a parameter names one.
_ONLY_IF_NAMED = {"security-group", "subnet"}
_RECORDS = "route53:changeresourcerecordsets"
_OTHER_RECORDS = {
    f"{_RECORDS}normalizedrecordnames": "other.example",
    f"{_RECORDS}recordtypes": "MX",
}


@dataclass(frozen=True, order=True)
class Access:
    """An action on one resource. A call needs one for each resource that it touches."""

    action: str
    resource: str
    conditions: str  # as JSON

    def __str__(self) -> str:
        return f"{self.action} on {self.resource} with {self.conditions}"


def _evaluate(command: str, questions: Sequence[Any]) -> list[Any]:
    argv = ["node", str(Path(__file__).with_name("evaluate.mjs")), str(INSTALLED), command]
    return list(json.loads(subprocess.check_output(argv, input=json.dumps(questions), text=True)))


def allowed(policies: list[Policy], accesses: set[Access]) -> set[Access]:
    """Return those of the accesses that the policies of a role allow."""
    asked = sorted(accesses)
    questions = [
        {
            "policies": policies,
            "account": ACCOUNT,
            "action": one.action,
            "resource": one.resource,
            "conditions": json.loads(one.conditions),
        }
        for one in asked
    ]
    return {
        one
        for one, is_allowed in zip(asked, _evaluate("decide", questions), strict=True)
        if is_allowed
    }


def _ids(text: str) -> list[tuple[str, str]]:
    """Return the type and id of each object of EC2 in a text."""
    return [(_PREFIXES[found[1]], found[0]) for found in _ID.finditer(text)]


def _arn(form: str, region: str, name: str) -> str:
    known = {"Partition": "aws", "Region": region, "Account": ACCOUNT}
    return re.sub(r"\$\{(\w+)\}", lambda field: known.get(field[1], name), form)


class Witness:
    """Watches what the nodes of a lab ask of AWS from now on."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab
        # The ids that come with an id: the instance of an interface, and both ends of an association.
        self._related: dict[str, str] = {}
        # The region and id of all objects, by type.
        self._objects: defaultdict[str, set[tuple[str, str]]] = defaultdict(set)
        lab.control.clear_requests()
        self.look()

    def look(self) -> None:
        """Learn the objects of the account. An association must be seen before it ends."""
        topology = self._lab.control.topology()
        for region, described in topology["regions"].items():
            ask = self._lab.control.aws
            interfaces = ask(region, "ec2", "DescribeNetworkInterfaces")["NetworkInterfaces"]
            for one in interfaces:
                instance = one.get("Attachment", {}).get("InstanceId", "")
                self._related[one["NetworkInterfaceId"]] = instance
            addresses = ask(region, "ec2", "DescribeAddresses")["Addresses"]
            for one in addresses:
                ends = f"{one['AllocationId']} {one.get('NetworkInterfaceId', '')}"
                self._related[one.get("AssociationId", "none")] = ends
            for kind, name in _ids(str([described, interfaces, addresses])):
                self._objects[kind].add((region, name))
        for zone in topology.get("zones", []):
            self._objects["hostedzone"].add(("", zone["id"].rpartition("/")[2]))

    def _touched(self, request: dict[str, Any]) -> list[tuple[str, str]]:
        values = list(request["parameters"].values())
        found = _ids(" ".join(values + [self._related.get(value, "") for value in values]))
        found += re.findall(r"/(hostedzone|change)/(\w+)", request["path"])
        if topic := request["parameters"].get("TopicArn"):
            found.append(("topic", topic.rpartition(":")[2]))
        return found + list(_OF_INSTANCES.items())

    def accesses(self) -> tuple[set[Access], set[Access]]:
        """Return what the nodes' calls have needed, and the same writes on all objects and records
        that no write has touched.
        """
        requests = [
            one | {"action": f"{one['service']}:{one['action']}"}
            for one in self._lab.requests()
            if one["node"] in self._lab.topology.nodes
            and one["service"] not in ("imds", "dns", None)
        ]
        actions = sorted({one["action"] for one in requests})
        reference = dict(zip(actions, _evaluate("describe", actions), strict=True))
        needed: set[Access] = set()
        foreign: set[Access] = set()
        written: set[str] = set()
        for request in requests:
            its = reference[request["action"]]
            whole = Access(request["action"], "*", json.dumps(request["conditions"]))
            if not its["types"]:
                needed.add(whole)
            for kind in its["types"]:
                names = [name for of, name in self._touched(request) if of == kind["name"]]
                is_optional = kind["name"] in _ONLY_IF_NAMED and not kind["required"]
                assert names or is_optional, f"which {kind['name']} does this touch? {request}"
                for name in names:
                    access = replace(whole, resource=_arn(kind["arn"], request["region"], name))
                    needed.add(access)
                    if its["writes"] and kind["name"] not in _OF_INSTANCES:
                        written.add(access.resource)
                        foreign.update(self._on_others(access, kind, request["region"]))
        strangers = {one for one in foreign if one.resource not in written}
        return needed, strangers | {other for one in needed for other in _on_other_records(one)}

    def _on_others(self, write: Access, kind: dict[str, Any], region: str) -> Iterator[Access]:
        """Yield a write for each object of its type, and for one that somebody creates later."""
        for place, name in {*self._objects[kind["name"]], (region, "created-later")}:
            yield replace(write, resource=_arn(kind["arn"], place, name))


def _on_other_records(access: Access) -> Iterator[Access]:
    """Yield a change in the same zone for another name, and for another type of record."""
    conditions = json.loads(access.conditions)
    for key in conditions.keys() & _OTHER_RECORDS.keys():
        yield replace(access, conditions=json.dumps(conditions | {key: [_OTHER_RECORDS[key]]}))
