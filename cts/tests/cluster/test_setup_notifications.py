# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws setup` adds, changes and removes a topic, with its permission."""

from pathlib import Path

import pytest
from harness import notifications, setup
from harness.lab_names import lab_name
from harness.manual import commands, run
from lab.state import REPOSITORY
from lab.topology import REGION, SCENARIOS

pytestmark = pytest.mark.long

SERVER = f"--start=python3 {REPOSITORY}/cts/lab/service.py 8080 &"
SHOP = ["--service=scripts", SERVER, "--stop=true", "--check-port=8080"]


def policies(operator: setup.Operator) -> str:
    def iam(operation: str, **parameters: str) -> dict:
        return operator.lab.control.aws(REGION, "iam", operation, **parameters)

    return " ".join(
        str(iam("GetRolePolicy", RoleName=role["RoleName"], PolicyName=name))
        for role in iam("ListRoles")["Roles"]
        for name in iam("ListRolePolicies", RoleName=role["RoleName"])["PolicyNames"]
    )


def test_topic_is_added_changed_and_removed(agents: Path) -> None:
    drawn = setup.draw()
    with setup.formed(lab_name("topic"), SCENARIOS["textbook"](2), drawn, agents=agents) as lab:
        operator = setup.Operator(lab)
        node = operator.nodes[0]
        first, second = (notifications.create_topic(lab, name) for name in ("first", "ops"))
        change, test = commands("docs/operate/notifications.md", "With setup")

        def apply() -> None:
            operator.copy_files("shop/aws.sh", operator.desk, source=node)
            assert "Make sure" not in operator.run_aws("shop")
            operator.run(node, "sh", "shop/cluster.sh")
            operator.run_aws("shop", "--revoke")

        operator.write_files("shop", *SHOP, f"--ip={drawn.ip}", f"--notify-topic={first}")
        assert "is encrypted" not in operator.run_aws("shop", "--terraform")
        assert first in operator.run(operator.desk, "grep", "-rA1", "sns:Publish", "shop/terraform")
        operator.run_files("shop", "pcs")
        assert first in run(lab, node, test)

        run(lab, node, f"cd {setup.HOME}; {change}")
        apply()
        assert second in run(lab, node, test)
        assert first not in policies(operator)
        assert second in policies(operator)
        assert [one.kind for one in notifications.published(lab)].count("test") == 4

        operator.write_files("shop", "--without=notify-topic")
        apply()
        assert "sns:" not in policies(operator)
        assert operator.attempt(node, "ocf-aws", "notify").returncode == 1
