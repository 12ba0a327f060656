# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the command aws-lab in tests, and finds remains of labs on the host."""

import os
import subprocess
from pathlib import Path

from lab.handle import Lab
from lab.state import REPOSITORY, State
from lab.topology import REGION

AWS_LAB = REPOSITORY / "cts" / "aws-lab"


def aws_lab(*arguments: str) -> subprocess.CompletedProcess:
    """Run the command like a user."""
    command = [str(AWS_LAB), *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def whoami(lab: Lab, node: str) -> subprocess.CompletedProcess:
    """Return the caller's identity from the AWS CLI."""
    identity = ["aws", "sts", "get-caller-identity", "--region", REGION, "--cli-connect-timeout=1"]
    return lab.exec(node, "env", "AWS_MAX_ATTEMPTS=1", *identity, check=False)


def traces(name: str) -> list[str]:
    """Return all remains of a lab with this name on the host."""
    found = [str(path) for path in Path("/run/netns").glob(f"{name}-*")]
    found += [str(State(name).dir)] if State(name).dir.exists() else []
    found += [
        line for line in Path("/proc/self/mountinfo").read_text().splitlines() if name in line
    ]
    for entry in Path("/proc").iterdir():
        if entry.name.isdigit() and int(entry.name) != os.getpid():
            try:
                command = (entry / "cmdline").read_text()
            except FileNotFoundError, ProcessLookupError:
                continue
            if name in command.split("\0") or f"/{name}" in command:
                found.append(command)
    return found
