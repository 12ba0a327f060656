# SPDX-License-Identifier: GPL-2.0-or-later
"""The option that lets the suites of chaos test another commit."""

import argparse
from pathlib import Path

from harness import release
from harness.agent_runner import AGENTS


def add_release(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--release", metavar="COMMIT", help="build and test another commit")


def agents(options: argparse.Namespace) -> Path:
    """Return the directory of the agents to be tested. A release is built."""
    if not options.release:
        return AGENTS
    commit = release.find(options.release)
    if commit is None:
        raise ValueError(f"--release {options.release}: allowed is a commit or tag of this clone")
    return release.build(commit) / "build" / "agents"
