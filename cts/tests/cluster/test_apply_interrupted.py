# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws apply` is killed at each of its steps, or loses a node, and is then run again."""

import pytest
from harness import setup, status
from harness.lab_names import lab_name
from harness.setup import SAME, Operator, create_table, draw, file_of, formed, succeeds
from lab.state import until
from lab.topology import SCENARIOS

pytestmark = [pytest.mark.long, pytest.mark.own_lab]

# The command runs until it has printed a text. The exit status is 0 only if it has.
UNTIL = """
mkfifo /tmp/said
ocf-aws apply --yes "$1" >/tmp/said 2>&1 &
sed "\\\\|$2|q" </tmp/said | tee /tmp/shown
eval "$3"
rm /tmp/said
grep -q "$2" /tmp/shown
"""


@pytest.fixture
def drawn():
    return draw()


@pytest.fixture
def operator(drawn, agents, worker_id):
    scenario = SCENARIOS["three-zones"](2)
    with formed(lab_name(f"killed_{worker_id}"), scenario, drawn, agents=agents) as lab:
        operator = Operator(lab)
        options = f"--service postgresql --data replication --ip {drawn.ip}"
        operator.write_files(drawn.name, *options.split())
        operator.run_aws(drawn.name)
        yield operator


def apply_until(operator, drawn, text, then):
    operator.run(operator.nodes[0], "sh", "-c", UNTIL, "sh", file_of(drawn.name), text, then)


def assert_ends_well(operator, drawn):
    operator.apply(drawn.name)
    insert, _ = create_table(operator, f"{drawn.name}-address", drawn.ip)
    assert succeeds(operator.lab, setup.write(insert))
    operator.wait_well()
    assert operator.plan(drawn.name).returncode == SAME


def test_killed_at_each_step(operator, drawn):
    first, second = operator.nodes
    for text in (
        "starting instance-health",
        f"  {first}: + database in",
        f"  {second}: + database in",
        f"  {first}: ~ database in .* stops",
        "the cluster has the change",
    ):
        apply_until(operator, drawn, text, "kill -KILL $!")
    assert_ends_well(operator, drawn)


def test_node_is_lost_while_it_copies_the_database(operator, drawn):
    lab, (first, second) = operator.lab, operator.nodes
    apply_until(operator, drawn, f"  {second}: + /etc/ocf-aws/postgresql.conf", "")
    lab.kill(second)

    def has_ended():
        return lab.exec(first, "pgrep", "-f", "ocf-aws apply", check=False).returncode != 0

    until(has_ended, status.SETTLE_S, "apply to give up", 1)
    lab.repair()
    until(lambda: lab.is_running(second), status.SETTLE_S, f"{second} to boot", 1)
    setup.wait_formed(lab)
    assert_ends_well(operator, drawn)
