# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds secrets in public texts: in arguments of log calls, error messages and prints."""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from lint.csource import Finding, calls, code_of, is_c

# Patterns of the names of functions whose arguments somebody reads.
READABLE = (r"log_\w+", "err_(?:set|prefix|advise)", "syslog", "qb_log", "[fd]?printf", "f?puts")
# A name that contains one of these words may hold a secret, for example session_token.
SECRET_WORDS = {
    "token",
    "secret",
    "password",
    "authorization",
    "signature",
    "sign",
    "canonical",
    "body",
}
# Exception: names with one of these endings, for example body_len.
HARMLESS_ENDS = {"len", "size", "max", "count"}


def _names(arguments: str) -> Iterator[str]:
    """Yield the identifiers, except constants in capitals, which hold no secrets."""
    for name in re.findall(r"[A-Za-z_]\w*", arguments):
        if not name.isupper():
            yield name


def _is_secret(name: str) -> bool:
    words = name.lower().split("_")
    return not SECRET_WORDS.isdisjoint(words) and words[-1] not in HARMLESS_ENDS


def check(files: dict[str, str]) -> Iterator[Finding]:
    """Yield every argument in common/ and agents/ that could reveal a secret."""
    for name, text in files.items():
        parts = PurePosixPath(name).parts
        if not is_c(name) or parts[0] not in ("common", "agents") or "tests" in parts:
            continue
        for call in calls(code_of(text), READABLE):
            for secret in filter(_is_secret, _names(call.arguments)):
                yield Finding(
                    name, call.line, f'{call.name}() prints "{secret}", which may be a secret'
                )
