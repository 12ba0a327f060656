# SPDX-License-Identifier: GPL-2.0-or-later
"""Continuous integration runs a test of each promise, and each test belongs to a tier."""

import re
import subprocess

import pytest
from harness import release
from harness.agent_runner import BUILD
from lab.state import REPOSITORY
from tools import promises
from tools.check import PYTEST
from tools.work_units import TESTS

PROMISES = promises.read()
# The commands of .ci/run that run the tests of the table, and the tests that these can select.
IN_CI = [
    "make check-promises",
    "make check-slow PART=machines OPTIONS=--promises",
    "make debian13 TARGET=check-promises OPTIONS=--on-debian13",
]


def collected(mark, tests):
    """Return the tests that a marker selects. A test that does not exist is an error."""
    command = [*PYTEST, "--collect-only", "-q", "-m", mark, *tests]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return {
        f"{TESTS}/{name}" for name in re.findall(r"^tests/(.+::.+)$", done.stdout, re.MULTILINE)
    }


def test_table_has_each_promise():
    assert list(PROMISES) == [
        "one-owner",
        "commits-on-two-nodes",
        "commits-on-three-nodes",
        "commits-on-the-disk",
        "commits-between-regions",
        "failover",
        "api-outage",
        "right-instance",
        "watchdog",
        "setup",
        "status",
        "switchover",
        "patching",
        "history",
        "upgrade",
    ]


@pytest.mark.parametrize("name", PROMISES)
def test_promise_has_a_test(name):
    assert PROMISES[name].tests


@pytest.mark.parametrize("name", ["setup", "status", "api-outage", "failover"])
def test_promise_has_a_test_on_debian13(name):
    assert PROMISES[name].on_debian13


def test_each_agent_fails_over():
    (rows,) = re.findall(
        r"^\[failover\]$(.*?)^\]$", promises.TABLE.read_text(), re.MULTILINE | re.DOTALL
    )
    assert set(release.agents(BUILD)) - set(re.findall(r"[\w-]+", rows)) == set()


def test_upgrade_is_from_the_last_release():
    assert any(f"[{release.ALL[-1][:7]}]" in name for name in PROMISES["upgrade"].tests)


def test_tests_exist_and_are_selected():
    """No target of .ci/run selects the marker `setup`, and Debian 13 has no machines there."""
    everywhere = promises.tests(on_debian13=False)
    assert collected("not setup and not skip and not xfail", everywhere) == set(everywhere)
    on_debian13 = promises.tests(on_debian13=True)
    assert collected("not machines and not skip and not xfail", on_debian13) == set(on_debian13)


def test_ci_runs_the_table_and_each_night_slow_tests():
    lines = (REPOSITORY / ".ci" / "run").read_text().splitlines()
    assert {"set -eu", "make lint", "make check", *IN_CI} <= set(lines)
    assert ".ci/night" in (REPOSITORY / ".github/workflows/ci.yml").read_text()
