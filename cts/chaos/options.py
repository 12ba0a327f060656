# SPDX-License-Identifier: GPL-2.0-or-later
"""The options that the schedule of accidents and the stories have in common."""

import argparse
import random
from pathlib import Path

from harness import release
from harness.agent_runner import AGENTS
from lab.state import REPOSITORY

OUTPUT = REPOSITORY / "build" / "chaos"


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Add the options to a parser, and parse the command line. A release is built."""
    add = parser.add_argument
    add("--seed", type=int, default=random.randrange(1_000_000), help="random by default")
    add("--output", type=Path, default=OUTPUT, help="directory for the reports (%(default)s)")
    add("--lab", help="beginning of the labs' names (chaosSEED_)")
    add = parser.add_mutually_exclusive_group().add_argument
    add("--agents", type=Path, default=AGENTS, help="directory of the agents (%(default)s)")
    add("--release", metavar="COMMIT", help="build and use the agents of an earlier commit")
    options = parser.parse_args()
    options.lab = options.lab or f"chaos{abs(options.seed)}_"
    if options.release:
        commit = release.find(options.release)
        if commit is None:
            parser.error(f"--release {options.release}: allowed is a commit or tag of this clone")
        options.agents = release.build(commit) / "build" / "agents"
    return options
