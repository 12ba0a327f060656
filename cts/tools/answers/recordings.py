# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads files with an answer of AWS: status line, headers, an empty line and the body.

The agents write the request before it, and begin the name of the file with the action.
"""

import re
import xml.etree.ElementTree as ET
from dataclasses import dataclass
from pathlib import Path

_STATUS = re.compile(r"^HTTP/1\.[01] (\d{3})\b.*\n", re.MULTILINE)


class RecordingError(ValueError):
    """The input is not a recording; the text says what is expected."""


@dataclass(frozen=True)
class Answer:
    """An answer of AWS or of the lab."""

    status: int
    headers: dict[str, str]  # by their names in lower case
    root: ET.Element | None  # without namespaces; None if the body is not XML

    @classmethod
    def of(cls, status: int, headers: dict[str, str], body: str) -> Answer:
        lower = {name.lower(): value.strip() for name, value in headers.items()}
        try:
            root = ET.fromstring(body.strip())
        except ET.ParseError:
            return cls(status, lower, None)
        for element in root.iter():
            element.tag = element.tag.rpartition("}")[2]
        return cls(status, lower, root)

    @property
    def code(self) -> str:
        """AWS's error code; empty if there is none."""
        if self.root is None or self.status == 200:
            return ""
        if self.root.tag == "InvalidChangeBatch":
            return self.root.tag
        return self.root.findtext(".//Error/Code", "")


@dataclass(frozen=True)
class Recording:
    """The content of one file."""

    action: str
    answer: Answer
    has_request: bool


def read(path: Path) -> Recording:
    """Read one file. Raises RecordingError."""
    text = path.read_text(errors="replace")
    status = _STATUS.search(text)
    if status is None:
        raise RecordingError(f"{path} is not a recording: it has no line such as 'HTTP/1.1 200'")
    head, _, body = f"\n{text[status.end() :]}".partition("\n\n")
    headers = dict(line.partition(":")[::2] for line in head.splitlines() if line)
    answer = Answer.of(int(status[1]), headers, body)
    has_request = status.start() > 0
    action = path.name.partition("-")[0].removesuffix(path.suffix)
    if not has_request and answer.status == 200 and answer.root is not None:
        action = answer.root.tag.removesuffix("Response")
    return Recording(action, answer, has_request)


def read_all(directory: Path) -> list[Recording]:
    """Read the files *.http in and below a directory. Raises RecordingError."""
    paths = sorted(path for path in directory.rglob("*.http") if path.is_file())
    if not paths:
        raise RecordingError(f"{directory} is not a directory with files *.http")
    return [read(path) for path in paths]
