# SPDX-License-Identifier: GPL-2.0-or-later
"""The table of the product's promises, and of the tests that guard them in continuous integration."""

import tomllib
from dataclasses import dataclass, field

from tools.work_units import TESTS

TABLE = TESTS / "promises.toml"


@dataclass(frozen=True)
class Promise:
    """The names of tests are those of pytest, relative to cts/tests."""

    text: str
    tests: list[str]
    on_debian13: list[str] = field(default_factory=list)


def read() -> dict[str, Promise]:
    """Return the promises by their names."""
    return {name: Promise(**row) for name, row in tomllib.loads(TABLE.read_text()).items()}


def tests(on_debian13: bool) -> list[str]:
    """Return the tests of all promises, as arguments of pytest."""
    lists = (each.on_debian13 if on_debian13 else each.tests for each in read().values())
    return list(dict.fromkeys(f"{TESTS}/{name}" for names in lists for name in names))
