# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures a failover without an incident, and during each incident of lab/incidents.py.

Ends with 1 if the lost zone delays the failover by more than 10 s, or if the audit fails.
"""

import argparse
import sys
import tempfile
import time
from pathlib import Path

from harness import incident_cluster
from harness.agent_runner import AGENTS
from harness.audit import audited
from harness.incident_cluster import BLOCKING, HEIR, TAKEOVER_S
from harness.progress import say
from lab.handle import Lab
from lab.incidents import INCIDENTS
from lab.state import clean_up_on_sigterm

ALLOWED_DELAY_S = {"lost-zone": 10}
BLOCKED_S = 60


def outage_s(lab: Lab, incident: str | None) -> float:
    """Return how long a client is without an answer."""
    with (
        tempfile.TemporaryDirectory() as directory,
        incident_cluster.losing_active_node(lab, incident, Path(directory) / "client") as watch,
    ):
        if incident == BLOCKING:
            time.sleep(BLOCKED_S)
            lab.clear_faults()
        watch.wait_served_by(HEIR, TAKEOVER_S)
        return max(outage.seconds for outage in watch.outages)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--incident", action="append", choices=INCIDENTS, help="default: all")
    names = parser.parse_args().incident or INCIDENTS
    clean_up_on_sigterm()
    code = 0
    with incident_cluster.running("bench_incidents", agents=AGENTS) as lab, audited(lab):
        usual_s = outage_s(lab, None)
        say(f"{'no incident':20} {usual_s:6.1f} s", sys.stdout)
        for name in names:
            delay_s = outage_s(lab, name) - usual_s
            note = f", the incident ended after {BLOCKED_S} s" if name == BLOCKING else ""
            if name in ALLOWED_DELAY_S and delay_s > ALLOWED_DELAY_S[name]:
                note, code = f", but only {ALLOWED_DELAY_S[name]} s are allowed", 1
            say(f"{name:20} {usual_s + delay_s:6.1f} s ({delay_s:+.1f} s{note})", sys.stdout)
    return code


if __name__ == "__main__":
    sys.exit(main())
