# SPDX-License-Identifier: GPL-2.0-or-later
"""Lookups in lab.json with errors that name the place and the allowed values."""

from typing import Any


class LabError(ValueError):
    """lab.json is invalid; the text names the place and the value."""


def need(document: dict[str, Any], where: str, *names: str) -> None:
    """Raise LabError unless the document, found at `where`, has all these keys."""
    for name in names:
        if name not in document:
            raise LabError(f"{where} has no {name!r}")


def lookup(table: dict[str, Any], name: str, where: str) -> Any:
    """Return the entry with a name. Raises LabError with the existing names."""
    if name not in table:
        raise LabError(f"{where} {name!r} does not exist; allowed: {', '.join(table)}")
    return table[name]
