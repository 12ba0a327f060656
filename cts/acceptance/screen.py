# SPDX-License-Identifier: GPL-2.0-or-later
"""Shows the progress."""

from __future__ import annotations

import contextlib
import time

from acceptance import report
from acceptance.results import Result

_PROGRESS_S = 5


class Screen:
    def __init__(self) -> None:
        self._shown = ""
        self._shown_at = 0.0

    def say(self, text: str = "") -> None:
        # A closed terminal must not end the test before it has restored the cluster.
        with contextlib.suppress(OSError):
            print(text, flush=True)

    def progress(self, text: str) -> None:
        """Say what the test waits for, if that is new and the last line is not too recent."""
        if text != self._shown and time.monotonic() - self._shown_at >= _PROGRESS_S:
            self.say(f"    {time.strftime('%H:%M:%S')} {text}")
            self._shown, self._shown_at = text, time.monotonic()

    def next_phase(self) -> None:
        """Show the next progress at once."""
        self._shown, self._shown_at = "", 0

    def result(self, result: Result) -> None:
        self.say("\n".join(report.lines(result)))
        self.next_phase()
