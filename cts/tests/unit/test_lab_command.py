# SPDX-License-Identifier: GPL-2.0-or-later
"""The command of the lab starts quickly."""

import subprocess
import sys

from lab.state import REPOSITORY


def test_command_does_not_load_the_simulated_aws() -> None:
    """Only the daemon needs it, and it takes over a second to load."""
    loaded = "import sys, lab.cli; print([m for m in ('moto', 'botocore') if m in sys.modules])"
    command, cts = [sys.executable, "-c", loaded], REPOSITORY / "cts"
    assert subprocess.check_output(command, cwd=cts, stderr=subprocess.STDOUT) == b"[]\n"
