# SPDX-License-Identifier: GPL-2.0-or-later
"""The shell programs do not take a failure of Pacemaker's tools for "there is none".

Each case runs twice with stand-ins for the tools: with their answer for something that is absent,
and with the answer of a tool that cannot reach its daemon.
"""

import subprocess
from pathlib import Path

from lab.state import REPOSITORY

PROGRAMS = REPOSITORY / "agents"
NOT_CONNECTED = 102


def run(folder: Path, script: str, **tools: str) -> subprocess.CompletedProcess[str]:
    """Run a script with these commands as the only tools of the cluster."""
    for name, commands in tools.items():
        (folder / name).write_text(f"#!/bin/sh\n{commands}\n")
        (folder / name).chmod(0o755)
    environment = {"PATH": f"{folder}:/usr/bin:/bin"}
    argv = ["sh", "-euc", script]
    return subprocess.run(
        argv, env=environment, cwd=folder, capture_output=True, text=True, timeout=60, check=False
    )


def test_watchdog_does_not_take_an_unknown_node_for_idle(tmp_path: Path) -> None:
    script = (
        f"DESTDIR=$PWD; set -- values; . {PROGRAMS}/watchdog/watchdog >/dev/null; require_idle_node"
    )
    idle = (
        '<node name="n1" id="1" online="true" pending="false" shutdown="false" '
        'resources_running="0" type="member"/>'
    )
    assert run(tmp_path, script, crm_node="echo n1", crm_mon=f"echo '{idle}'").returncode == 0
    done = run(tmp_path, script, crm_node="echo n1", crm_mon=f"exit {NOT_CONNECTED}")
    assert done.returncode != 0
    assert "it is not known what runs on n1" in done.stderr
