# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures the resource usage of a program: builds resource_usage.c and reads its output."""

import os
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

from harness.agent_runner import INSTALLED

SOURCE = Path(__file__).with_suffix(".c")
# The nodes' path.
MEASURING_PROGRAM = f"{INSTALLED}/.meter"


class CompileError(Exception):
    """A program cannot be compiled; the text is the compiler's message."""


@dataclass(frozen=True)
class ResourceUsage:
    """The resource usage of one run."""

    # Negative if a signal ended the program.
    code: int
    cpu_ms: float
    peak_kib: int
    seconds: float


def cc(target: Path, source: Path | None, *flags: str, text: str | None = None) -> Path:
    """Compile a program from one file, or from a text."""
    argv = [os.environ.get("CC", "cc"), "-O2", "-o", str(target), "-x", "c"]
    done = subprocess.run(
        [*argv, str(source or "-"), "-x", "none", *flags],
        input=text,
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode != 0:
        raise CompileError(f"{target.name} cannot be compiled: {done.stderr.strip()}")
    return target


def build(target: Path) -> Path:
    """Compile the measuring program."""
    return cc(target, SOURCE)


def with_resource_usage(source: Path, target: Path) -> Path:
    """Copy the agents, so that a build cannot change them, and add the measuring program."""
    shutil.copytree(source, target)
    build(target / Path(MEASURING_PROGRAM).name)
    return target


def read(text: str) -> list[ResourceUsage]:
    """Read the output file, which has one line for each run."""
    rows = [tuple(map(int, line.split())) for line in text.splitlines()]
    return [ResourceUsage(code, cpu / 1000, peak, wall / 1e6) for code, cpu, peak, wall in rows]
