# SPDX-License-Identifier: GPL-2.0-or-later
"""For each way in, aws.sh changes what its plan shows, does so once, and can undo it."""

import pytest
from harness import aws_cli, inventory
from harness.aws_script import EVERYTHING, WAYS, opened, plan_of

pytestmark = pytest.mark.own_lab


@pytest.fixture
def account(way, agents, worker_id):
    scenario, options = WAYS[way]
    with opened(f"awsway_{worker_id}", scenario, agents) as found:
        found.write(options)
        yield found


@pytest.mark.parametrize(
    "way", [pytest.param(way, marks=[pytest.mark.long] * (way != "gateway")) for way in WAYS]
)
def test_run_follows_its_plan_and_removal_restores_the_first_state(account):
    first = account.state()
    plan = plan_of(account.run("--dry-run"))
    assert plan
    assert plan_of(account.run()) == plan
    assert "Nothing to do" in account.run("--revoke")
    account.run("--remove")
    left = [change for change in account.changes(first) if "ocf-aws:cluster" not in change]
    kinds = {change.split()[1] for change in left}
    assert kinds == {"role", "profile", "profile-role", "instance-profile", "policy"}
    assert all(change.endswith("-fence") for change in left if " policy " in change)
    account.run(*EVERYTHING)
    assert account.state() == first


@pytest.mark.long
@pytest.mark.parametrize("way", ["regions"])  # test_setup_aws_refusals.py has the others
def test_refusal_changes_nothing(account, way):
    account.write(f"{WAYS[way][1]} --role nobody")
    assert "role nobody:" in account.refusal()


def calls_of(account, action, *options):
    earlier = len(inventory.writes(account.lab))
    action(*options)
    return sorted(inventory.writes(account.lab)[earlier:])


@pytest.mark.long
@pytest.mark.parametrize("way", WAYS)
def test_run_that_is_killed_after_each_change_comes_to_the_same_state(account):
    def stumble(*options):
        for _ in range(len(adding) + len(removing)):
            done = account.attempt(*options, env=aws_cli.killed_after(1))
            if "Changing:" not in done.stdout:
                break
        assert "Nothing to do" in done.stdout

    first = account.state()
    adding = calls_of(account, account.run)
    complete = account.named_state()
    removing = calls_of(account, account.run, *EVERYTHING)
    assert calls_of(account, stumble) == adding
    assert account.named_state() == complete
    assert calls_of(account, stumble, *EVERYTHING) == removing
    assert account.state() == first


@pytest.mark.long
@pytest.mark.parametrize("way", ["ip"])
def test_half_of_a_run_can_be_removed(account):
    first = account.state()
    plan = account.run("--dry-run").splitlines()
    commands = [line.split()[2] for line in plan if line.startswith("      aws ")]
    for last in ("create-instance-profile", "create-security-group", "create-route"):
        account.attempt(env=aws_cli.killed_after(commands.index(last) + 1))
        assert account.state() != first
        account.run_unchecked(*EVERYTHING)
        assert account.state() == first
