# SPDX-License-Identifier: GPL-2.0-or-later
"""cts/deps installs what replaces the packages that Ubuntu 24.04 lacks, and needs a recent Python."""

import os
import re
import shutil
import subprocess
import sys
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
    "python": """
        case $1 in
        -c) echo "$STATE/python" ;;
        *) mkdir -p "$4/bin" && cp "$STATE/pip" "$STATE/python" "$4/bin" ;;
        esac""",
    "pip": 'echo "$4" >>"$STATE/installed" && touch "${0%/*}/aws"',
    "npm": 'echo "npm-$1" >>"$STATE/installed"',
}


@pytest.fixture
def top(tmp_path: Path) -> Path:
    """A copy of cts/deps on a Debian without packages."""
    for name, text in PROGRAMS.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o755)
    (tmp_path / "os-release").write_text("ID=debian\n")
    for unpacked in ("sbd", "monitoring", "csync2"):
        (tmp_path / ".venv" / unpacked).mkdir(parents=True)
    (tmp_path / "cts").mkdir()
    for file in ("cts/deps", ".python-version"):
        shutil.copy(REPOSITORY / file, tmp_path / file)
    for folder in ("cts", ".venv"):
        (tmp_path / folder / "requirements.txt").touch()
    return tmp_path


def deps(top: Path, unknown: str = "", python: str = "python", argument: str = "") -> str:
    """Run the copy; returns its output."""
    # The script writes into /usr/sbin, so it gets an empty one.
    private = (
        "mount -t tmpfs tmpfs /usr/sbin && mount --bind os-release /etc/os-release && cts/deps"
    )
    variables = {"STATE": str(top), "UNKNOWN": unknown, "PYTHON": str(top / python)}
    return subprocess.check_output(
        ["unshare", "--mount", "sh", "-c", f"{private} {argument}"],
        cwd=top,
        env=variables | {"PATH": f"{top}:{os.defpath}"},
        stderr=subprocess.STDOUT,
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
def test_packages_are_installed_once(top: Path, unknown: str, wanted: str) -> None:
    deps(top, unknown)
    installed = re.sub(r"==.*", "==N", (top / "installed").read_text()).split()
    either = [
        name for name in installed if re.fullmatch(r"awscli.*|resource-agents(?!-paf).*", name)
    ]
    assert sorted(either) == wanted.split()
    assert "pacemaker" in installed
    assert (top / ".venv/awscli/for-nodes/aws").exists() == ("awscli" in unknown)
    assert deps(top, unknown) == "deps: complete\n"


def test_iam_evaluator_is_installed_once_for_each_lock_file(top: Path) -> None:
    folder = "cts/harness/iam_evaluator"
    lock = shutil.copytree(REPOSITORY / folder, top / folder) / "package-lock.json"
    assert "://" not in lock.read_text(), "the user's npm chooses the registry"
    for installed in (1, 2):
        deps(top, argument="iam")
        assert deps(top, argument="iam") == "deps: complete\n"
        assert (top / "installed").read_text().count("npm-ci") == installed
        lock.write_text("{}")


def test_environment_of_an_older_python_is_made_again(top: Path) -> None:
    deps(top)
    # As an older Python answers the question for its version.
    (top / ".venv/bin/python").write_text("#!/bin/sh\nexit 1\n")
    assert "installing Python packages" in deps(top)
    assert deps(top) == "deps: complete\n"


@pytest.mark.parametrize("python", ["missing", sys.executable], ids=["missing", "older"])
def test_nothing_is_installed_without_a_recent_python(top: Path, python: str) -> None:
    needed = f"3.{sys.version_info.minor + 1}"
    (top / ".python-version").write_text(f"{needed}\n")
    with pytest.raises(subprocess.CalledProcessError) as refused:
        deps(top, python=python)
    assert f"needs Python {needed} or later, but '{top / python}'" in refused.value.output
    assert not (top / "installed").exists()
