# SPDX-License-Identifier: GPL-2.0-or-later
"""The audit that ends each test, and fixtures for the ready configurations.

A test that breaks a promise of the audit on purpose has the marker `breaks(PROMISE)`. A module that
uses the fixtures defines LAB_NAME, LAB_OPTIONS and SCENARIO.
"""

from collections.abc import Generator, Iterator
from pathlib import Path

import pytest
from harness import multi_region, services
from harness.audited_labs import AuditedLabs
from harness.clusters import logged_lab
from lab.handle import Lab

AUDITED = AuditedLabs()


@pytest.fixture(scope="session", autouse=True)
def _audited_labs() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        AUDITED.follow(patch)
        yield


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    AUDITED.begin([promise for mark in item.iter_markers("breaks") for promise in mark.args])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call() -> Generator[None]:
    """Fail a test that has passed if the audit finds a violation."""
    yield
    if found := AUDITED.violations():
        pytest.fail("\n".join(["the audit has failed", *found]), pytrace=False)


@pytest.fixture(scope="module")
def unconfigured(agents: Path, request: pytest.FixtureRequest) -> Iterator[Lab]:
    """Nodes with the service that the configuration refers to, but not configured yet."""
    with logged_lab(request.module.LAB_NAME, agents=agents, **request.module.LAB_OPTIONS) as lab:
        services.nginx(lab)
        yield lab


@pytest.fixture(scope="module")
def loaded(unconfigured: Lab, request: pytest.FixtureRequest) -> Lab:
    """The cluster with the ready configuration."""
    multi_region.load(unconfigured, request.module.SCENARIO)
    return unconfigured
