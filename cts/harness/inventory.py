# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares two results of `lab.control.inventory()`, the whole state of AWS."""

from typing import Any

from lab.aws.request_log import is_read
from lab.handle import Lab


def changes(before: dict[str, Any], after: dict[str, Any]) -> list[str]:
    """Return "+ KEY", "- KEY" or "~ KEY" for each entry that is new, gone or different."""
    return sorted(
        [f"+ {key}" for key in after if key not in before]
        + [f"- {key}" for key in before if key not in after]
        + [f"~ {key}" for key in before if key in after and before[key] != after[key]]
    )


def writes(lab: Lab) -> list[str]:
    """Return the actions in the request log that have asked for a change, granted or not."""
    return [
        request["action"]
        for request in lab.requests()
        if request["service"] in ("ec2", "elasticloadbalancing", "iam", "route53")
        and not is_read(request["action"])
        and request["parameters"].get("DryRun") != "true"
    ]
