# SPDX-License-Identifier: GPL-2.0-or-later
"""The kernel kills a process of one service for lack of memory, on a machine with systemd."""

import pytest
from harness import machines
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, run
from lab.machines import guest
from lab.state import until

pytestmark = [pytest.mark.long, pytest.mark.machines]

SERVICES = """
pcs property set stonith-enabled=false
for seconds in 6001 6002; do
    pcs resource create s$seconds ocf:aws:generic-service start="sleep $seconds &" stop=true \
        check="pgrep -fx 'sleep $seconds'" op monitor interval=10s timeout=90s
done
"""
# The cluster runs as before an upgrade, and then gets the package.
UPGRADE = f"""
rm -rf /usr/lib/systemd/system/pacemaker.service.d
systemctl daemon-reload
systemctl show --property=OOMPolicy pacemaker | grep -x OOMPolicy=stop
dpkg --install {guest.PACKAGES}/*.deb
"""


def test_only_the_killed_service_restarts():
    with machines.machines(lab_name("oom"), nodes=1) as lab:

        def pid(command):
            return lab.exec("n1", "pgrep", "-fx", command, check=False).stdout.strip()

        def pacemaker():
            return lab.exec("n1", "systemctl", "show", "-pActiveState,MainPID", "pacemaker").stdout

        run(lab, SERVICES)
        victim = until(lambda: pid("sleep 6001"), SETTLE_S, "the first service", 2)
        other = until(lambda: pid("sleep 6002"), SETTLE_S, "the second service", 2)
        before = pacemaker()
        run(lab, UPGRADE)
        run(lab, f"echo 1000 >/proc/{victim}/oom_score_adj; echo f >/proc/sysrq-trigger")
        until(
            lambda: pid("sleep 6001") not in ("", victim) or pacemaker() != before,
            SETTLE_S,
            "a recovery",
            2,
        )
        assert f"Killed process {victim} " in lab.exec("n1", "dmesg").stdout
        assert pacemaker() == before
        assert pid("sleep 6002") == other
