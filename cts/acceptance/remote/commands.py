# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs programs on a node."""

import os
import re
import subprocess
from typing import Dict, Tuple

TIMEOUT_S = 300
# ssh and sudo may leave out the directories of administrators' programs.
_PATH = os.environ.get("PATH", "/usr/bin") + ":/usr/sbin:/sbin"

_ENVIRONMENT_FILES = ("/etc/default/pacemaker", "/etc/sysconfig/pacemaker")


class Failed(Exception):
    """A command or a call to AWS has failed. The message is for the operator."""


def attempt(*argv: str, stdin: str = "", timeout_s: float = TIMEOUT_S) -> Tuple[int, str]:
    """Return the exit code of a program, and its output with its error output."""
    try:
        done = subprocess.run(
            argv,
            input=stdin.encode(),
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            env=dict(os.environ, PATH=_PATH, LC_ALL="C"),
            timeout=timeout_s,
            check=False,
        )
    except FileNotFoundError:
        return 127, f"{argv[0]} is not installed"
    except subprocess.TimeoutExpired:
        return 124, f"no result after {timeout_s} s"
    return done.returncode, done.stdout.decode(errors="replace")


def run(*argv: str, stdin: str = "", timeout_s: float = TIMEOUT_S) -> str:
    """Return the output of a program that must succeed."""
    code, output = attempt(*argv, stdin=stdin, timeout_s=timeout_s)
    if code != 0:
        raise Failed(f"{' '.join(argv)}: {output.strip()}")
    return output


def read(path: str) -> str:
    """Return the text of a file; an empty text if the file cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read().strip()
    except OSError:
        return ""


def pacemaker_environment() -> Dict[str, str]:
    """Return the variables that Pacemaker passes from its own settings to the agents."""
    files = "\n".join(map(read, _ENVIRONMENT_FILES))
    return dict(re.findall(r"^(\w+)=[\"']?([^\"'\s]*)", files, re.MULTILINE))
