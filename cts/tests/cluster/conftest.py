# SPDX-License-Identifier: GPL-2.0-or-later
"""Fixtures for the ready configurations. A module defines LAB_NAME, LAB_OPTIONS and SCENARIO."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import multi_region, services
from harness.clusters import logged_lab
from lab.handle import Lab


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
