# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks the layers of the source: which folder may include which, and which file may use a
library.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from graphlib import CycleError, TopologicalSorter
from pathlib import PurePosixPath

from lint.csource import Finding, code_of, is_c, line_at

# The layers of common/, each with those that it builds on. It may include these, and all that they
# may include. An agent may include all layers and its own folder, but no other agent's.
LAYERS = {
    "base": (),
    "replication": ("base",),
    "aws": ("base",),
    "cluster": ("aws",),
    "findings": ("cluster",),
    "check": ("findings",),
    "history": ("findings",),
    "ocf": ("findings",),
    "vip": ("ocf",),
}

# The same for the folders of the larger programs. Their main() may include all of them.
ROOMS: dict[PurePosixPath, dict[str, tuple[str, ...]]] = {
    PurePosixPath("agents/ocf-aws"): {
        "cli": (),
        "verdict": ("cli",),
        "status": ("verdict",),
        "operate": ("status",),
        "notify": ("status",),
        "definition": ("cli",),
        "design": ("definition",),
        "jobs": ("definition",),
        "apply": ("design", "jobs", "operate"),
        "data": ("operate",),
        "upgrade": ("data",),
    },
    PurePosixPath("agents/postgresql"): {
        "rules": (),
        "actions": ("rules",),
        "server": ("rules",),
        "state": ("actions", "server"),
        "regions": ("state",),
        "checks": ("server",),
        "commands": ("regions", "checks"),
    },
}

# The folders of cts/ that each folder may import; tools/ and tests/ may import all.
IMPORTS = {
    "lab": (),
    "lint": (),
    "acceptance": (),
    "harness": ("lab",),
    "faults": ("harness", "lab"),
    "chaos": ("harness", "lab"),
    "truth": ("harness", "lab"),
}

# Pacemaker's headers with constants, and the files that may include them. From Pacemaker 3.0 on,
# results.h includes all of GLib, which a header of ours would pass on to every file.
PACEMAKER_HEADERS = {"crm/common/agents.h": (".c", ".h"), "crm/common/results.h": (".c",)}

# The files that may include each library.
LIBRARY_USERS = {
    "curl/": {"http.c", "http_addresses.c", "http_addresses.h"},
    "crm/": set(),
    "qb/": {"listener.c"},
    "openssl/": {"sha256.c", "letter.c"},
    "yaml.h": {"tree.c"},
    "json-c/": {"json.c"},
    "libxml/": {"xml.c"},
    "libmnl/": {"netlink.h"},
    "libpq-fe.h": {"sql.c"},
    "resolv.h": {"resolver.c"},
}

_IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.MULTILINE)
_INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]', re.MULTILINE)


def _below(table: dict[str, tuple[str, ...]], name: str) -> set[str]:
    """Return a folder of LAYERS or ROOMS with all that it builds on."""
    return {name}.union(*(_below(table, lower) for lower in table[name]))


def _may_include(folder: PurePosixPath) -> set[str] | None:
    """Return what may stand before a header's name in a folder; None if it may have no C."""
    if folder.parent == PurePosixPath("common"):
        return _below(LAYERS, folder.name) if folder.name in LAYERS else None
    if folder in ROOMS:
        return {"", *LAYERS, *ROOMS[folder]}
    if rooms := ROOMS.get(folder.parent):
        # A folder with a main() of its own also uses the files of its agent.
        above = {""} if folder.name == "commands" else set()
        return {*LAYERS, *above, *_below(rooms, folder.name)} if folder.name in rooms else None
    return {"", *LAYERS} if folder.parts[0] == "agents" and len(folder.parts) > 1 else None


def _module_of(folder: PurePosixPath, header: str) -> str:
    """Return the path, without its suffix, of a header that a file in a folder includes."""
    top = header.rpartition("/")[0]
    owners = (program for program, rooms in ROOMS.items() if top in rooms)
    root = PurePosixPath("common") if top in LAYERS else next(owners, folder)
    return str((root / header).with_suffix(""))


def _only(names: set[str]) -> str:
    return f"only {' and '.join(sorted(names))}" if names else "no file"


def _library_problem(name: str, header: str) -> str | None:
    """Return what is wrong with an include of a library's header; None if nothing is."""
    if header in PACEMAKER_HEADERS:
        is_allowed = name.endswith(PACEMAKER_HEADERS[header])
        return None if is_allowed else f"no header may include <{header}>"
    for prefix, users in LIBRARY_USERS.items():
        if header.startswith(prefix) and name not in users:
            return f"{_only(users)} may include <{header}>"
    return None


def check_imports(files: dict[str, str]) -> Iterator[Finding]:
    """Yield every import between folders of cts/ that IMPORTS does not allow."""
    for name, text in files.items():
        path = PurePosixPath(name)
        if path.suffix != ".py" or path.parts[0] != "cts" or path.parts[1] not in IMPORTS:
            continue
        folder = path.parts[1]
        for match in _IMPORT.finditer(text):
            if match[1] in {*IMPORTS, "tools"} - {folder, *IMPORTS[folder]}:
                yield Finding(
                    name, line_at(text, match.start(1)), f"cts/{folder}/ must not import {match[1]}"
                )


def check(files: dict[str, str]) -> Iterator[Finding]:
    """Yield every include in common/ and agents/ that the layers do not allow, and a circle of
    modules. A module is a source with its header. Tests may include everything.
    """
    uses: dict[str, set[str]] = defaultdict(set)
    for name, text in files.items():
        path = PurePosixPath(name)
        if not is_c(name) or path.parts[0] not in ("common", "agents") or "tests" in path.parts:
            continue
        allowed = _may_include(path.parent)
        if allowed is None:
            yield Finding(name, 1, "C source must be in a layer of common/ or in agents/AGENT/")
            continue
        module = str(path.with_suffix(""))
        code = code_of(text, keep_strings=True)
        for match in _INCLUDE.finditer(code):
            problem = None
            if match[1] == "<":
                problem = _library_problem(path.name, match[2])
            elif match[2].rpartition("/")[0] in allowed:
                uses[module] |= {_module_of(path.parent, match[2])} - {module}
            else:
                folders = ", ".join(f"{top}/" for top in sorted(allowed) if top)
                problem = f'{path.parent}/ must not include "{match[2]}"; allowed are {folders}'
            if problem is not None:
                yield Finding(name, line_at(code, match.start(1)), problem)
    try:
        TopologicalSorter(uses).prepare()
    except CycleError as error:
        circle = error.args[1][::-1]
        yield Finding(f"{circle[0]}.h", 1, f"circle of includes: {' -> '.join(circle)}")
