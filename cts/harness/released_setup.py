# SPDX-License-Identifier: GPL-2.0-or-later
"""The operator of 0.3.0 and 0.4.0, whose `ocf-aws setup` writes scripts instead of a definition."""

import json
import subprocess

from lab.topology import REGION

from harness.setup import Operator

# The lab also checks these calls against the instance, which the policies of those releases lack.
_ON_INSTANCES = {
    "Effect": "Allow",
    "Action": ["ec2:AssociateAddress", "ec2:ModifyNetworkInterfaceAttribute"],
    "Resource": "arn:aws:ec2:*:*:instance/*",
}


class ReleasedOperator(Operator):
    """For nodes that have the programs of such a release."""

    def write_files(self, name: str, *options: str) -> None:
        """Run `setup` on the first node, and copy its directory to the others. The desk gets aws.sh."""
        first, *others = self.nodes
        self.run(first, "ocf-aws", "setup", "--name", name, *options)
        self.copy_files(name, *others, source=first)
        self.copy_files(f"{name}/aws.sh", self.desk, source=first)

    def adapt(self, example: str, name: str, *options: str) -> None:
        """These releases have no examples, so the options must be complete."""
        self.write_files(name, *options)

    def run_aws(self, name: str, *options: str) -> str:
        said, aws = super().run_aws(name, *options), self.lab.control.aws
        policy = json.dumps({"Version": "2012-10-17", "Statement": [_ON_INSTANCES]})
        added = {"PolicyName": "by-hand", "PolicyDocument": policy}
        for role in aws(REGION, "iam", "ListRoles")["Roles"]:
            aws(REGION, "iam", "PutRolePolicy", RoleName=role["RoleName"], **added)
        return said

    def try_apply(self, name: str, *options: str) -> subprocess.CompletedProcess:
        """Run node.sh on each node, and then cluster.sh, which may fail."""
        for node in self.nodes:
            self.run(node, "sh", f"{name}/node.sh")
        return self.attempt(self.nodes[0], "sh", f"{name}/cluster.sh", *options, "xml")
