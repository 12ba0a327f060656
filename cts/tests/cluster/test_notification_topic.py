# SPDX-License-Identifier: GPL-2.0-or-later
"""`apply` adds, changes and removes a topic, and aws.sh its permission."""

from pathlib import Path

import pytest
from harness import notifications, setup
from harness.lab_names import lab_name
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

        def notify() -> str:
            return operator.run(node, "ocf-aws", "notify", "--test")

        def change(option: str) -> None:
            operator.write_files("shop", option)
            assert "Make sure" not in operator.run_aws("shop")
            operator.apply("shop")
            operator.run_aws("shop", "--revoke")

        operator.write_files("shop", *SHOP, f"--ip={drawn.ip}", f"--notify-topic={first}")
        assert "is encrypted" not in operator.run_aws("shop", "--terraform")
        assert first in operator.run(operator.desk, "grep", "-rA1", "sns:Publish", "shop/terraform")
        operator.run_files("shop")
        assert first in notify()

        change(f"--notify-topic={second}")
        assert second in notify()
        assert first not in policies(operator)
        assert second in policies(operator)
        assert [one.kind for one in notifications.published(lab)].count("test") == 4

        change("--without=notify-topic")
        assert "sns:" not in policies(operator)
        assert operator.attempt(node, "ocf-aws", "notify").returncode == 1
