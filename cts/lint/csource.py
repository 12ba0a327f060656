# SPDX-License-Identifier: GPL-2.0-or-later
"""A minimal parser for C: removes comments and strings, and finds function calls."""

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple


class Finding(NamedTuple):
    """A problem and its place."""

    path: str
    line: int
    message: str

    def __str__(self) -> str:
        return f"{self.path}:{self.line}: {self.message}"


class Call(NamedTuple):
    """A function call with its arguments and the calling function."""

    name: str
    arguments: str
    line: int
    function: str


_COMMENT_OR_STRING = re.compile(
    r"""//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'""", re.DOTALL
)
# In the house style the name of a function begins its line only in the definition.
_DEFINITION = re.compile(r"^([A-Za-z_]\w*)\(", re.MULTILINE)


def is_c(path: str) -> bool:
    """Return whether the file is C source."""
    return path.endswith((".c", ".h"))


def line_at(text: str, offset: int) -> int:
    """Return the line number of an offset, from 1."""
    return text.count("\n", 0, offset) + 1


def code_of(text: str, *, keep_strings: bool = False) -> str:
    """Replace comments and the contents of strings by spaces, so that offsets stay the same."""

    def blank(match: re.Match[str]) -> str:
        found = match[0]
        if found[0] == "/":
            return re.sub(r"[^\n]", " ", found)
        return found if keep_strings else found[0] + " " * (len(found) - 2) + found[0]

    return _COMMENT_OR_STRING.sub(blank, text)


def _arguments(code: str, start: int) -> str:
    """Return the text from `start`, after an opening parenthesis, to the matching closing one."""
    depth = 1
    for end in range(start, len(code)):
        depth += {"(": 1, ")": -1}.get(code[end], 0)
        if depth == 0:
            return code[start:end]
    return code[start:]


def calls(code: str, names: Iterable[str]) -> Iterator[Call]:
    """Yield every call of functions that match these patterns, but not of struct members."""
    definitions = [(m.start(), m[1]) for m in _DEFINITION.finditer(code)]
    for match in re.finditer(rf"(?<![\w.>])({'|'.join(names)})\s*\(", code):
        around = [name for start, name in definitions if start < match.start()]
        yield Call(
            match[1],
            _arguments(code, match.end()),
            line_at(code, match.start()),
            around[-1] if around else "",
        )
