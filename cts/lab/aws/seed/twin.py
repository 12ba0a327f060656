# SPDX-License-Identifier: GPL-2.0-or-later
"""Builds lab.json again in another account, as staging is built from the template of production.

The twin has the same names and private addresses, other ids, and no machines.
"""

import copy
import json
from typing import Any

from lab.aws import seed
from lab.aws.auth import Principal
from lab.aws.cloud import Cloud

_ROLE = "administrator"
_EVERYTHING = {
    "Version": "2012-10-17",
    "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}],
}


def build(cloud: Cloud, lab: dict[str, Any], account: str) -> Principal:
    """Create the twin unless it exists; returns its administrator."""
    lab = copy.deepcopy(lab)
    for machine in (lab["nodes"] | lab.get("clients", {})).values():
        machine.pop("instance", None)
    for region in lab["regions"].values():
        region.pop("elastic_ips", None)
    with cloud.acting_as(account):
        iam = cloud.client("iam", cloud.regions[0])
        if account not in cloud.twins:
            seed.Seeder(cloud, lab).build([])
            trust = json.dumps(seed.trusting(f"arn:aws:iam::{account}:root"))
            iam.create_role(RoleName=_ROLE, AssumeRolePolicyDocument=trust)
            seed.set_policies(cloud, cloud.regions[0], _ROLE, {"all": _EVERYTHING})
            cloud.twins.append(account)
        role = iam.get_role(RoleName=_ROLE)["Role"]["RoleId"]
    return Principal(f"arn:aws:sts::{account}:assumed-role/{_ROLE}/desk", f"{role}:desk", _ROLE)
