# SPDX-License-Identifier: GPL-2.0-or-later
"""aws.sh refuses new nodes that would come back as a second owner, or as an empty instance."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import auto_scaling
from harness.aws_script import Account, opened, plan_of
from lab.topology import VIP

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def account(agents: Path) -> Iterator[Account]:
    with opened("awsinst", "textbook", agents) as found:
        found.write(f"--ip {VIP}")
        yield found


def test_group_is_refused_until_it_replaces_no_instance(account: Account) -> None:
    with auto_scaling.group_of(account.lab, "n2") as group:
        group("SuspendProcesses", ScalingProcesses=["AZRebalance"])
        said = account.refusal()
        assert f"n2 is in the Auto Scaling group {auto_scaling.GROUP}, which would replace" in said
        assert "n1 is in" not in said
        group("SuspendProcesses", ScalingProcesses=["ReplaceUnhealthy"])
        assert plan_of(account.run("--dry-run"))


def test_hibernation_is_refused_for_a_new_node_and_named_for_an_old_one(account: Account) -> None:
    account.lab.control.make_instance("n1", "hibernation")
    assert "n1 can hibernate" in account.refusal()
    account.lab.control.make_instance("n1", "on-demand")
    account.run()
    assert "autoscaling:DescribeAutoScalingGroups" in account.read("web/policy.json")
    account.lab.control.make_instance("n1", "hibernation")
    assert "Note: n1 can hibernate" in account.run("--dry-run")
