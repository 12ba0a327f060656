# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds the differences between recorded answers of one kind and the lab's answer.

Values differ between any two accounts, so only their form is compared. The order of elements and
the length of lists are not compared.
"""

import re
import xml.etree.ElementTree as ET
from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from tools.answers.recordings import Answer, Recording

EMPTY, ELEMENTS = "empty", "elements"
# Recordings keep these forms. They do not show whether any other value was a number or a text.
_FORMS = {
    "boolean": r"true|false",
    "id": r"(i|eni|rtb|vpc|tgw|tgw-rtb|tgw-attach|eipalloc|eipassoc)-([0-9a-f]{8}|[0-9a-f]{17})",
    "address": r"\d+(\.\d+){3}|[0-9a-f:]*::[0-9a-f:]*|([0-9a-f]{1,4}:){7}[0-9a-f]{1,4}",
    "network": r"[0-9a-f.:]+/\d+",
    "time": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|\+00:00)",
}
_HEADERS_BY_VALUE = ("content-type", "transfer-encoding")
# The agents read these. Their values change with each answer.
_HEADERS_BY_PRESENCE = ("date", "x-amzn-requestid")


@dataclass(frozen=True)
class Difference:
    """One status, header or element, with what each side has."""

    what: str
    aws: str
    lab: str
    is_read: bool  # by the agents


def _form(element: ET.Element) -> str:
    text = (element.text or "").strip()
    if len(element) > 0 or not text:
        return ELEMENTS if len(element) > 0 else EMPTY
    return next((name for name, form in _FORMS.items() if re.fullmatch(form, text)), "text")


def _forms(answers: Iterable[Answer]) -> dict[str, set[str]]:
    """Return the forms of the values by their path, which is empty for the root element."""
    found = defaultdict(set)
    waiting = [("", answer.root) for answer in answers if answer.root is not None]
    while waiting:
        path, element = waiting.pop()
        found[path].add(_form(element))
        waiting += [(f"{path}/{child.tag}".lstrip("/"), child) for child in element]
    return dict(found)


def _shown(values: Iterable[str]) -> str:
    return " or ".join(sorted(values)) or "none"


def _of_head(recordings: list[Recording], lab: Answer) -> Iterator[Difference]:
    for name in _HEADERS_BY_VALUE:
        aws = {item.answer.headers.get(name, "none") for item in recordings}
        if lab.headers.get(name, "none") not in aws:
            yield Difference(f"header {name}", _shown(aws), lab.headers.get(name, "none"), False)
    for name in _HEADERS_BY_PRESENCE:
        sent = any(name in item.answer.headers for item in recordings)
        # Other programs than the agents may have removed these headers from their recordings.
        is_known = sent or any(item.has_request for item in recordings)
        if is_known and sent != (name in lab.headers):
            sides = ("present", "none") if sent else ("none", "present")
            yield Difference(f"header {name}", *sides, True)


def _of_body(answers: list[Answer], answer: Answer, read: Iterable[str]) -> Iterator[Difference]:
    roots = {item.root.tag for item in answers if item.root is not None}
    root = "not XML" if answer.root is None else answer.root.tag
    if roots and roots != {root}:
        yield Difference("root element", _shown(roots), root, True)
    aws, lab = _forms(answers), _forms([answer])
    for path in sorted((aws.keys() | lab.keys()) - {""}):
        parent = path.rpartition("/")[0]
        at_aws, in_lab = aws.get(path, set()), lab.get(path, set())
        if not at_aws:
            # An empty list says nothing about its items.
            differs = ELEMENTS in aws.get(parent, ())
        elif not in_lab:
            differs = parent in lab
        else:
            is_list = ELEMENTS in at_aws | in_lab
            differs = bool(at_aws - in_lab - ({EMPTY, ELEMENTS} if is_list else set()))
        if differs:
            is_read = any(f"{item}/".startswith(f"{path}/") for item in read)
            yield Difference(path, _shown(at_aws), _shown(in_lab), is_read)


def of_result(aws: Answer, lab: Answer) -> Iterator[Difference]:
    """Compare status and error code."""
    if aws.status != lab.status:
        yield Difference("status", str(aws.status), str(lab.status), True)
    if aws.code != lab.code:
        yield Difference("error code", aws.code or "none", lab.code or "none", True)


def of_form(recordings: list[Recording], lab: Answer, read: Iterable[str]) -> Iterator[Difference]:
    """Compare headers and bodies. `read` has the paths of the elements that the agents read."""
    yield from _of_head(recordings, lab)
    yield from _of_body([item.answer for item in recordings], lab, tuple(read))
