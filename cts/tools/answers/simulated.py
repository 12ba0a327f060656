# SPDX-License-Identifier: GPL-2.0-or-later
"""Asks the lab's AWS, which runs alone on loopback and needs no root."""

import contextlib
import json
import tempfile
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import parse_qsl

from botocore.awsrequest import AWSRequest
from harness import aws_daemon
from harness.aws_daemon import ACCOUNT, REGION, Aws
from lab.topology import describe

from tools.answers.actions import ACTIONS, ROUTE53
from tools.answers.recordings import Answer

DRY_RUN = "DryRunOperation"
# The fault of the lab that causes an error.
_FAULTS = {
    "AccessDenied": "denied",
    "ExpiredToken": "expired",
    "InternalError": "e500",
    "PriorRequestNotComplete": "prior",
    "RequestExpired": "reqexpired",
    "RequestLimitExceeded": "throttle",
    "ServiceUnavailable": "e503",
    "SignatureDoesNotMatch": "badsig",
    "Throttling": "throttle",
    "UnauthorizedOperation": "denied",
    "Unavailable": "e503",
}
# The placeholder that causes an error if it names something that does not exist.
_MISSING = {
    "InvalidAllocationID.NotFound": "allocation",
    "InvalidAssociationID.NotFound": "association",
    "InvalidInstanceID.NotFound": "instance",
    "InvalidNetworkInterfaceID.NotFound": "eni",
    "InvalidRouteTableID.NotFound": "table",
    "NoSuchChange": "change",
    "NoSuchHostedZone": "zone",
    "TargetGroupNotFound": "group",
}
_TRUST = json.dumps(
    {
        "Version": "2012-10-17",
        "Statement": [
            {"Effect": "Allow", "Action": action, "Principal": principal}
            for action, principal in (
                ("sts:AssumeRole", {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}),
                ("sts:AssumeRoleWithWebIdentity", {"Federated": "*"}),
            )
        ],
    }
)


def can_cause(action: str, code: str) -> bool:
    """Return whether Simulated.ask() can get this error code, or a success if it is empty."""
    if action not in ACTIONS:
        return False
    if code in _MISSING:
        return f"{{{_MISSING[code]}}}" in ACTIONS[action].request
    return code in ("", DRY_RUN, *_FAULTS)


class Simulated:
    """A lab with one object of each kind that the agents use."""

    def __init__(self, aws: Aws) -> None:
        self._aws = aws
        region = aws.topology["regions"][REGION]
        hub = region["transit_gateways"]["hub"]
        aws.control.settings(quotas=False, stopping_s=0)
        # More variety in the lists: a stopped Spot Instance, and an unassociated address.
        aws.control.make_instance("n2", "spot-persistent")
        aws.call("StopInstances", InstanceIds=[aws.instance("n2")])
        aws.call("AllocateAddress")
        role = aws.call("iam:CreateRole", RoleName="answers", AssumeRolePolicyDocument=_TRUST)
        aws.control.set_policy(aws_daemon.ROLE, [aws_daemon.allow("*")])
        self._values = {
            "allocation": region["elastic_ips"]["web"]["id"],
            "attachment": hub["vpcs"]["main"]["attachment"],
            "eni": aws.eni("n1"),
            "group": aws.topology["target_groups"]["web"]["arn"],
            "instance": aws.instance("n1"),
            "role": role["Role"]["Arn"],
            "table": aws.table("private-a"),
            "tgw_table": hub["route_tables"]["vpcs"]["id"],
            "token": aws.control.web_identity("answers", "sts.amazonaws.com"),
            "zone": aws.topology["zones"][0]["id"],
        }

    def ask(self, name: str, code: str = "") -> Answer:
        """Call an action so that it fails with an error code, or succeeds; see can_cause()."""
        action = ACTIONS[name]
        if action.after is not None:
            self._learn(self.ask(action.after))
        values = dict(self._values)
        if code in _MISSING:
            values[_MISSING[code]] = values[_MISSING[code]][:-8] + "9" * 8
        if code in _FAULTS:
            self._aws.control.add_fault(action.service, _FAULTS[code], action=name, count=1)
        request = action.request.format_map(values)
        if action.service == ROUTE53:
            url = f"https://route53.amazonaws.com/2013-04-01/{request}"
            rest = AWSRequest("POST" if action.body else "GET", url, data=action.body)
            self._aws.sign(rest, (ROUTE53, "us-east-1"))
            status, headers, body = self._aws.send(rest)
        else:
            form = {**dict(parse_qsl(request)), "DryRun": "true" if code == DRY_RUN else None}
            status, headers, body = self._aws.post(name, form, service=action.service)
        return Answer.of(status, headers, body.decode())

    def _learn(self, answer: Answer) -> None:
        """Keep the ids that a write has returned."""
        for name, path in (("association", "associationId"), ("change", "ChangeInfo/Id")):
            found = None if answer.root is None else answer.root.findtext(path)
            if found:
                self._values[name] = found.rpartition("/")[2]


@contextlib.contextmanager
def running() -> Iterator[Simulated]:
    """Run the lab's AWS for the duration of a with statement."""
    with (
        tempfile.TemporaryDirectory() as directory,
        aws_daemon.running(Path(directory), describe("answers", "everything", 2)) as aws,
    ):
        yield Simulated(aws)
