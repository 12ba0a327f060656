# SPDX-License-Identifier: GPL-2.0-or-later
"""Finds calls that the house style bans, file descriptors that child processes would inherit, and
shell functions whose result depends on the shell.
"""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from lint.csource import Call, Finding, calls, code_of, is_c

BANNED = {
    "atoi": "it does not report errors; use parse.c",
    "atol": "it does not report errors; use parse.c",
    "strcpy": "it does not check the size; use snprintf() or struct buf",
    "strcat": "it does not check the size; use snprintf() or struct buf",
    "sprintf": "it does not check the size; use snprintf() or struct buf",
    "vsprintf": "it does not check the size; use vsnprintf() or struct buf",
    "gets": "it does not check the size",
    "strtok": "it is not reentrant; use strcspn()",
    "system": "do not start a shell",
    "popen": "do not start a shell",
    "pipe": "use pipe2() with O_CLOEXEC",
    "accept": "use accept4() with SOCK_CLOEXEC",
    "dup": "use fcntl() with F_DUPFD_CLOEXEC",
    "assert_in_range": "cmocka 2 warns about it; use assert_uint_in_range()",
}
# Only one file may parse numbers, so that errors are handled everywhere.
PARSERS = ("strtol", "strtoul", "strtoll", "strtoull", "strtoimax", "strtoumax", "strtod")
PARSERS_FILE = "parse.c"
# An action of an agent must report its result. A command for the database ends at its first failure.
ENDERS = ("main", "talk_end")
OPENERS = ("open", "openat", "socket", "signalfd", "eventfd", "timerfd_create", "inotify_init1")
# It passes on the status of the previous command. Dash and Bash differ on which one that is.
BARE_RETURN = re.compile(r"(^|[;&|{)])\s*return\s*($|;|]]>)")
SHIPPED_SCRIPT = re.compile(r"xml/.*\.sh|agents/[^.]*(\.sh)?")


def _problem(call: Call, file_name: str) -> str | None:
    """Return what is wrong with a call; None if nothing is."""
    if call.name in BANNED:
        return BANNED[call.name]
    if call.name in PARSERS and file_name != PARSERS_FILE:
        return f"only {PARSERS_FILE} may parse numbers"
    if call.name == "skip" and file_name != "harness.h":
        return "give the reason with skip_because()"
    if call.name == "exit" and call.function not in ENDERS:
        return "only main() may end the program"
    if call.name in OPENERS and "CLOEXEC" not in call.arguments:
        return "add CLOEXEC"
    return None


def check(files: dict[str, str]) -> Iterator[Finding]:
    """Yield every banned call in C source and in the scripts that users get."""
    for name, text in files.items():
        if is_c(name):
            for call in calls(code_of(text), [*BANNED, *PARSERS, *OPENERS, "exit", "skip"]):
                problem = _problem(call, PurePosixPath(name).name)
                if problem is not None:
                    yield Finding(name, call.line, f"{call.name}(): {problem}")
        elif SHIPPED_SCRIPT.fullmatch(name):
            for number, line in enumerate(text.splitlines(), 1):
                if BARE_RETURN.search(line):
                    yield Finding(name, number, "return: add the status")
