# SPDX-License-Identifier: GPL-2.0-or-later
"""The systemctl of the lab's nodes."""

from harness.lab_names import lab_name
from lab.handle import Lab
from lab.state import until

WAIT_S = 30
# Has the name of the daemon, and runs for as long as the daemon does.
NAMESAKE = """
cp /usr/bin/tail /run/pacemakerd
setsid /run/pacemakerd -f --pid="$(pidof pacemakerd)" /dev/null </dev/null >/dev/null 2>&1 &
"""


def test_stop_finds_the_daemon_among_processes_of_its_name() -> None:
    """The agent pgsqlms of the releases runs `pacemakerd -$` in each action."""
    with Lab.running(lab_name("systemctl"), with_cluster=False) as lab:

        def pids() -> list[str]:
            return lab.exec("n1", "pidof", "pacemakerd", check=False).stdout.split()

        lab.start_cluster("n1")
        lab.exec("n1", "sh", "-ec", NAMESAKE)
        until(lambda: len(pids()) == 2, WAIT_S, "a second pacemakerd")
        lab.stop_cluster("n1")
        assert pids() == []
