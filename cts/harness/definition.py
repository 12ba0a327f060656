# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs `ocf-aws setup` and `plan` in a directory, on a machine without a cluster."""

import os
import shlex
import subprocess
from pathlib import Path

from lab.state import BUILD

PROGRAM = BUILD / "bin/ocf-aws"
# agents/ocf-aws/tests/tool_plan.c
TOOL = BUILD / "tests/tool_plan"
SAME, REFUSED, DIFFERS, WRONG = range(4)
JAPANESE = "ja_JP.UTF-8"
TWO = "--nodes a=10.0.2.10,b=10.0.4.10"


def environment(language: str = "C") -> dict[str, str]:
    return {"PATH": os.environ["PATH"], "LANG": language, "CIB_file": "/nonexistent"}


def run(
    directory: Path, *argv: str | Path, language: str = "C"
) -> subprocess.CompletedProcess[str]:
    directory.mkdir(parents=True, exist_ok=True)
    return subprocess.run(
        argv,
        cwd=directory,
        env=environment(language),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def setup_command(options: str, *more: str) -> list[str | Path]:
    """Return a command line that has two nodes and a region, unless the options name them."""
    facts = [one for one in (TWO, "--region eu-central-1") if one.split()[0] not in options.split()]
    return [PROGRAM, "setup", *shlex.split(" ".join([*facts, options])), *more]


def design(directory: Path, options: str, *more: str) -> Path:
    """Write NAME.yaml, cib.xml, aws.sh and the sheets. Returns NAME/, with the files of the nodes."""
    done = run(directory, *setup_command(options, *more))
    assert (done.returncode, done.stderr) == (0, ""), options
    name = options.partition("--name ")[2].split()[0]
    done = run(directory, PROGRAM, "plan", f"{name}.yaml")
    assert (done.returncode, done.stderr) == (DIFFERS, ""), options
    done = run(directory, TOOL, "files", f"{name}.yaml")
    assert done.returncode == 0, done.stderr
    return directory / name
