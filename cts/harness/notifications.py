# SPDX-License-Identifier: GPL-2.0-or-later
"""An SNS topic in the lab, and the messages that it has accepted."""

import json
from dataclasses import dataclass

from lab.handle import Lab
from lab.state import REPOSITORY
from lab.topology import REGION

from harness.ec2 import ROLE

ALARMS = ("warning", "critical", "recovery")


@dataclass(frozen=True)
class Message:
    t: float
    node: str
    kind: str
    subject: str
    text: str

    @property
    def id(self) -> str:
        return self.text.rpartition("\nID: ")[2].strip()

    @property
    def is_event(self) -> bool:
        return self.kind not in (*ALARMS, "test")


def create_topic(lab: Lab, name: str = "ops") -> str:
    return lab.control.aws(REGION, "sns", "CreateTopic", Name=name)["TopicArn"]


def allow_publishing(lab: Lab, topic: str) -> None:
    """Give the nodes' role the shipped policy."""
    policy = json.loads((REPOSITORY / "xml/monitoring/sns-policy.json").read_text())
    policy["Statement"][0]["Resource"] = topic
    named = {"RoleName": ROLE, "PolicyName": "notify", "PolicyDocument": json.dumps(policy)}
    lab.control.aws(REGION, "iam", "PutRolePolicy", **named)


def published(lab: Lab) -> list[Message]:
    names = ("MessageAttributes.entry.1.Value.StringValue", "Subject", "Message")
    return [
        Message(request["t"], request["node"], *(request["parameters"][name] for name in names))
        for request in lab.requests()
        if (request["action"], request["status"]) == ("Publish", 200)
    ]


def recorded(lab: Lab, node: str) -> dict[str, str]:
    """Return the kind of each event of `ocf-aws history`, by its id."""
    events = json.loads(lab.exec(node, "ocf-aws", "history", "--json").stdout)["events"]
    return {event["id"]: event["kind"] for event in events}
