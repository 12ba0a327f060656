# SPDX-License-Identifier: GPL-2.0-or-later
"""Fixtures of all tests: the programs to be tested, and labs that end with the module."""

import contextlib
import fcntl
import functools
import gc
import os
import shutil
from collections.abc import Callable, Generator, Iterator
from pathlib import Path

import pytest
from harness import last_events, package
from harness.agent_runner import BUILD
from harness.clusters import logged_lab
from harness.lab_names import lab_name, remove_left
from harness.resource_usage import with_resource_usage
from lab.aws import economy
from lab.handle import Lab

# Each pytest process has its own lab.
LAB_NAME = lab_name(os.environ.get("PYTEST_XDIST_WORKER", "main"))
IN_USE = BUILD / "check" / "in-use"


def pytest_addoption(parser: pytest.Parser) -> None:
    text = "give the nodes of labs the programs of `make deb`, instead of those of the build"
    parser.addoption("--from-package", action="store_true", help=text)


def pytest_sessionstart(session: pytest.Session) -> None:
    """Remove labs of killed test runs, unless another run of this checkout is still active."""
    if hasattr(session.config, "workerinput"):
        return
    IN_USE.parent.mkdir(parents=True, exist_ok=True)
    held = os.open(IN_USE, os.O_RDWR | os.O_CREAT)  # open until this process ends
    with contextlib.suppress(BlockingIOError):
        fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
        remove_left()
    # Every run holds the lock, so that a later one detects all active runs.
    fcntl.flock(held, fcntl.LOCK_SH)


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """Each process imports all tests, and with some of them moto. Their objects stay until the end, so the
    garbage collector need not search them.
    """
    economy.share_models()
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Function,
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Add what the nodes did last in the labs of fixtures to the report of a failure."""
    report = yield
    for used in item.funcargs.values() if report.failed else ():
        first = used[0] if isinstance(used, tuple) and used else used
        its_lab = getattr(first, "lab", first)
        if isinstance(its_lab, Lab) and its_lab.files.exists:
            report.sections += last_events.of_nodes(its_lab)
    return report


def pytest_itemcollected(item: pytest.Item) -> None:
    if item.path.parent.name == "unit" and item.get_closest_marker("long") is None:
        item.add_marker(pytest.mark.basic)


@pytest.fixture(scope="session")
def agents(tmp_path_factory: pytest.TempPathFactory, pytestconfig: pytest.Config) -> Path:
    """Copy the agents to be tested, so that a build cannot replace them in the cluster."""
    place = tmp_path_factory.mktemp("build")
    if pytestconfig.getoption("--from-package"):
        return package.of_deb(place)
    for programs in ("fence", "bin", "libexec", "provider"):
        shutil.copytree(BUILD / programs, place / programs)
    return with_resource_usage(BUILD / "agents", place / "agents")


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    """Two nodes and a client in each private subnet, with an address or record for every agent."""
    with logged_lab(LAB_NAME, scenario="complete", agents=agents) as running:
        yield running


@pytest.fixture(scope="module")
def labs(agents: Path, request: pytest.FixtureRequest) -> Iterator[Callable[[str], Lab]]:
    """Returns labs without a cluster by their scenario, for the duration of a module.

    The module defines the number of nodes as NODES, and the beginning of the labs' names as
    LAB_NAME.
    """
    # Tests count the agents' calls. Without the check, disable_source_dest_check adds none.
    options = {
        "nodes": request.module.NODES,
        "with_cluster": False,
        "agents": agents,
        "source_dest_check": False,
    }
    with contextlib.ExitStack() as running:

        @functools.cache
        def find(scenario: str) -> Lab:
            name = f"{request.module.LAB_NAME}_{scenario.replace('-', '_')}"
            lab = running.enter_context(Lab.running(name, scenario=scenario, **options))
            running.callback(lab.collect, BUILD / "check" / name)
            lab.control.settings(quotas=False, insync_delay_s=0)
            return lab

        yield find


@pytest.fixture(autouse=True)
def _repaired_lab(request: pytest.FixtureRequest) -> Iterator[None]:
    """Undo all faults after each test that used the lab."""
    yield
    if "lab" in request.fixturenames:
        request.getfixturevalue("lab").repair()
