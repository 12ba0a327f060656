# SPDX-License-Identifier: GPL-2.0-or-later
"""A plugin of pytest that divides tests among processes and slices, the longest first.

The tests of a file share labs, so they are one unit, which one process runs in their order. A test with
the marker `own_lab` is a unit by itself, and those with the same `own_lab(NAME)` are one.

A unit that has ended without a failure is written to the journal, and a resumed run leaves it out.
"""

import argparse
import json
import math
import re
from collections import Counter, defaultdict
from collections.abc import Mapping
from functools import cached_property
from pathlib import Path

import pytest
from harness.journal import Journal
from lab.state import REPOSITORY, write_atomically
from xdist.remote import Producer
from xdist.scheduler import LoadScopeScheduling

TESTS = REPOSITORY / "cts" / "tests"
# The duration of each test file, measured with --remember. There is a list for each part, because a file
# may have tests of several.
SECONDS = TESTS / "seconds.json"


def slice_of_all(text: str) -> tuple[int, int]:
    """Read the argument K/N."""
    found = re.fullmatch(r"(\d+)/(\d+)", text)
    if found is None or not 1 <= int(found[1]) <= int(found[2]):
        raise argparse.ArgumentTypeError(
            f"'{text}': allowed is K/N with K from 1 to N, such as 2/3"
        )
    return int(found[1]), int(found[2])


def estimate(units: Mapping[str, list[str]], seconds: Mapping[str, float]) -> dict[str, float]:
    """Return the duration of each unit, given the file of each of its tests.

    The tests of a file have equal shares of its time. A file without a measurement takes for ever.
    """
    tests = Counter(file for files in units.values() for file in files)
    return {
        unit: sum(seconds.get(file, math.inf) / tests[file] for file in files)
        for unit, files in units.items()
    }


def slices(durations: Mapping[str, float], count: int) -> list[list[str]]:
    """Divide units into slices of similar duration, each with its longest unit first."""
    found: list[list[str]] = [[] for _ in range(count)]
    longest = max((each for each in durations.values() if each < math.inf), default=1)
    for unit in sorted(durations, key=lambda unit: (-durations[unit], unit)):
        shortest = min(found, key=lambda units: sum(min(durations[u], longest) for u in units))
        shortest.append(unit)
    return found


def _file(item: pytest.Item) -> str:
    return f"{item.path.parent.name}/{item.path.name}"


def _unit(item: pytest.Item) -> str:
    own = item.get_closest_marker("own_lab")
    if own is None:
        return _file(item)
    return f"{_file(item)} {own.args[0] if own.args else item.name}"


def pytest_addoption(parser: pytest.Parser) -> None:
    about = "the file PART.units, in which the workers tell the scheduler the unit of each test"
    parser.addoption("--units", type=Path, help=about)
    parser.addoption("--slice", type=slice_of_all, default=(1, 1), help="run slice K of N: K/N")
    parser.addoption("--journal", type=Path, help="write the units that have passed to this file")
    about = "a list of the tests that have passed; those that are left out are written to PART.kept"
    parser.addoption("--passed", type=Path, help=about)


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    tests: defaultdict[str, list[pytest.Item]] = defaultdict(list)
    for item in items:
        tests[_unit(item)].append(item)
    told: Path = config.getoption("--units")
    seconds = json.loads(SECONDS.read_text()).get(told.stem, {})
    durations = estimate({unit: list(map(_file, its)) for unit, its in tests.items()}, seconds)
    number, count = config.getoption("--slice")
    chosen = [tests[unit] for unit in slices(durations, count)[number - 1]]
    listed = config.getoption("--passed")
    passed = set(json.loads(listed.read_text()) if listed else ())
    items[:] = [item for its in chosen if {one.nodeid for one in its} - passed for item in its]
    units = {item.nodeid: _unit(item) for item in items}
    kept = [item.nodeid for its in chosen for item in its if item.nodeid not in units]
    write_atomically(told, json.dumps(units))
    write_atomically(told.with_suffix(".kept"), json.dumps(kept))


class _Recorder:
    """Writes the outcomes of a unit's tests to the journal when the last one has ended."""

    def __init__(self, config: pytest.Config):
        self._config, self._journal = config, Journal(config.getoption("--journal"))
        self._reports: defaultdict[str, list[pytest.TestReport]] = defaultdict(list)

    @cached_property
    def _units(self) -> dict[str, str]:
        return _told(self._config)

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        unit = self._units[report.nodeid]
        reports = self._reports[unit]
        reports.append(report)
        ended = [each.nodeid for each in reports if each.when == "teardown"]
        is_whole = len(ended) == list(self._units.values()).count(unit)
        if is_whole and not any(each.failed for each in reports):
            skipped = {each.nodeid: "skipped" for each in reports if each.skipped}
            # What was skipped as a whole costs nothing, and may run once its tool is installed.
            if len(skipped) < len(ended):
                self._journal.add(dict.fromkeys(ended, "passed") | skipped)


def _told(config: pytest.Config) -> dict[str, str]:
    return dict(json.loads(config.getoption("--units").read_text()))


def pytest_configure(config: pytest.Config) -> None:
    if config.getoption("--journal") and not hasattr(config, "workerinput"):
        config.pluginmanager.register(_Recorder(config))


class _ByUnit(LoadScopeScheduling):
    """`--dist loadgroup` would do the same, but has no effect with pytest 9.2."""

    @cached_property
    def _units(self) -> dict[str, str]:
        return _told(self.config)

    def _split_scope(self, nodeid: str) -> str:
        return self._units[nodeid]


def pytest_xdist_make_scheduler(config: pytest.Config, log: Producer) -> _ByUnit | None:
    return _ByUnit(config, log) if config.getoption("dist") == "loadscope" else None
