# SPDX-License-Identifier: GPL-2.0-or-later
"""The results of a slow run so far, from which the same command resumes."""

import contextlib
import fcntl
import json
import os
import subprocess
from collections import Counter
from collections.abc import Iterable, Iterator
from hashlib import sha256
from pathlib import Path
from typing import Any

from lab.state import BUILD, REPOSITORY

# What a result depends on. Tests also run the commands of the manual.
_SOURCES = ("Makefile", "README.md", "agents", "common", "cts", "debian", "docs", "rpm", "xml")
_PROGRAMS = ("agents", "bin", "fence", "libexec", "provider")
# A command with other values of these variables is another run.
_SETTINGS = ("AWS_LAB_PROFILE", "OUTAGE_MINUTES", "OUTAGE_NODES", "PYTEST_ADDOPTS")


def present_code() -> str:
    """Return the revision, and a checksum that also tells uncommitted changes apart."""
    checksum = sha256()
    for top in (*(REPOSITORY / name for name in _SOURCES), *(BUILD / name for name in _PROGRAMS)):
        for file in (top, *sorted(top.rglob("*"))):
            is_cache = any(part.endswith(("_cache", "__pycache__")) for part in file.parts[-4:])
            if file.is_file() and not is_cache:
                # A build may rename it at this moment.
                with contextlib.suppress(FileNotFoundError):
                    checksum.update(bytes(file) + file.read_bytes())
    revision = subprocess.check_output(["cts/release/revision"], cwd=REPOSITORY, text=True)
    return f"{revision.strip()}/{checksum.hexdigest()[:8]}"


class Journal:
    """A file with a line of JSON for each result, which also names the code that gave it."""

    def __init__(self, file: Path):
        self.file, self.code = file, present_code()
        self.values: dict[str, Any] = {}
        self._codes: dict[str, str] = {}
        for line in file.read_text().splitlines():
            # A full disk or a loss of power leaves half a line.
            with contextlib.suppress(ValueError):
                name, code, value = json.loads(line)
                self.values[name], self._codes[name] = value, code

    def add(self, values: dict[str, Any]) -> None:
        with self.file.open("a") as file:
            file.write("".join(f"\n{json.dumps([k, self.code, v])}" for k, v in values.items()))

    def remark(self, kept: Iterable[str]) -> str:
        """Return what the last line of a run must say about the results that it has taken over."""
        codes = Counter(self._codes[name] for name in kept)
        text = f"; {codes.total()} from an earlier run" if codes else ""
        if others := [f"{count} of {code}" for code, count in codes.items() if code != self.code]:
            text += f", with results of OTHER CODE: {', '.join(others)} (--afresh repeats all)"
        if present_code() != self.code:
            text += "; the code has CHANGED during this run"
        return text

    def end(self) -> None:
        """Let the same command begin anew."""
        self.file.unlink()


@contextlib.contextmanager
def opened(title: str, arguments: object, afresh: bool) -> Iterator[Journal]:
    """Hold the journal of a command. The name of its file is unique on this machine."""
    command = [str(BUILD), arguments, *map(os.environ.get, _SETTINGS)]
    key = sha256(json.dumps(command, default=str, sort_keys=True).encode()).hexdigest()[:6]
    path = BUILD / "journals" / f"{title}_{key}"
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise SystemExit(f"{title}: the same command is running already") from None
        if afresh:
            file.truncate(0)
        yield Journal(path)
