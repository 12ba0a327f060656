# SPDX-License-Identifier: GPL-2.0-or-later
"""cts/deps installs what replaces the packages that Ubuntu 24.04 lacks."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from lab.state import REPOSITORY

# Stand-ins that record what they install in $STATE. As with the real apt, one name of $UNKNOWN
# makes the whole installation fail.
PROGRAMS = {
    "dpkg-query": 'grep -qxF "$4" "$STATE/installed" && printf "install ok installed"',
    "apt-cache": """
        case " $UNKNOWN " in
        *" $2 "*) echo "  Candidate: (none)" ;;
        *) echo "  Candidate: 1:2.3-4" ;;
        esac""",
    "apt-get": """
        [ "$1" = install ] || exit 0
        for name; do
            case " $UNKNOWN " in *" $name "*) exit 100 ;; esac
        done
        printf '%s\\n' "$@" >>"$STATE/installed"
        """,
    "python": 'mkdir -p "$4/bin" && cp "$STATE/pip" "$4/bin"',
    "pip": 'echo "$4" >>"$STATE/installed" && touch "${0%/*}/aws"',
}


def deps(top: Path, unknown: str) -> str:
    """Run a copy of cts/deps on a Debian without packages; returns its output."""
    # The script writes into /usr/sbin, so it gets an empty one.
    private = (
        "mount -t tmpfs tmpfs /usr/sbin && mount --bind os-release /etc/os-release && cts/deps"
    )
    variables = {"STATE": str(top), "UNKNOWN": unknown, "PYTHON": str(top / "python")}
    return subprocess.check_output(
        ["unshare", "--mount", "sh", "-c", private],
        cwd=top,
        env=variables | {"PATH": f"{top}:{os.defpath}"},
        text=True,
    )


@pytest.mark.parametrize(
    ("unknown", "wanted"),
    [
        ("", "awscli resource-agents"),
        ("awscli resource-agents", "awscli==N resource-agents-base resource-agents-extra"),
    ],
    ids=["debian", "ubuntu"],
)
def test_packages_are_installed_once(tmp_path: Path, unknown: str, wanted: str) -> None:
    for name, text in PROGRAMS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "os-release").write_text("ID=debian\n")
    for unpacked in ("sbd", "monitoring", "csync2"):
        (tmp_path / ".venv" / unpacked).mkdir(parents=True)
    (tmp_path / "cts").mkdir()
    shutil.copy(REPOSITORY / "cts" / "deps", tmp_path / "cts")
    for folder in ("cts", ".venv"):
        (tmp_path / folder / "requirements.txt").touch()

    deps(tmp_path, unknown)
    installed = re.sub(r"==.*", "==N", (tmp_path / "installed").read_text()).split()
    either = [
        name for name in installed if re.fullmatch(r"awscli.*|resource-agents(?!-paf).*", name)
    ]
    assert sorted(either) == wanted.split()
    assert "pacemaker" in installed
    assert (tmp_path / ".venv/awscli/for-nodes/aws").exists() == ("awscli" in unknown)
    assert deps(tmp_path, unknown) == "deps: complete\n"
