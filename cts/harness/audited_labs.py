# SPDX-License-Identifier: GPL-2.0-or-later
"""Audits all labs of a test, whether a fixture or the test itself has started them."""

from collections.abc import Collection
from typing import Any

import pytest
from lab.handle import Lab

from harness.audit import Audit


class AuditedLabs:
    """An audit for each lab that this process has started and not yet removed."""

    def __init__(self) -> None:
        self._audits: dict[Lab, Audit] = {}
        self._waived: Collection[str] = ()
        self._found: list[str] = []

    def follow(self, patch: pytest.MonkeyPatch) -> None:
        """Begin an audit when a lab is up, and end it before the lab is removed."""
        up, down = Lab.up, Lab.down

        def audited_up(*arguments: Any, **options: Any) -> Lab:
            lab = up(*arguments, **options)
            self._audits[lab] = Audit(lab)
            return lab

        def audited_down(lab: Lab) -> None:
            try:
                if lab in self._audits:
                    self._check(lab, self._audits.pop(lab))
            finally:
                down(lab)

        patch.setattr(Lab, "up", staticmethod(audited_up))
        patch.setattr(Lab, "down", audited_down)

    def begin(self, waived: Collection[str]) -> None:
        """Begin a test, which breaks the promises `waived` on purpose."""
        self._audits = {lab: Audit(lab) for lab in self._audits if lab.files.exists}
        self._waived, self._found = waived, []

    def violations(self) -> list[str]:
        """Return the violations since the test began."""
        for lab, audit in self._audits.items():
            self._check(lab, audit)
        return self._found

    def _check(self, lab: Lab, audit: Audit) -> None:
        if lab.files.exists:
            self._found += [f"{lab.name}: {text}" for text in audit.violations(self._waived)]
