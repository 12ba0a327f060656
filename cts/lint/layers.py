# SPDX-License-Identifier: GPL-2.0-or-later
"""Checks the layers of the source: which folder may include which, and which file may use a
library.
"""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from lint.csource import Finding, code_of, is_c, line_at

# The layers of common/, the lowest first. Each may include itself and those before it. An agent may
# include all of them and its own folder, but no other agent's.
LAYERS = ("base", "aws", "cluster", "check", "history", "ocf", "vip")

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
    "openssl/": {"sha256.c"},
    "json-c/": {"json.c"},
    "libxml/": {"xml.c"},
    "libmnl/": {"netlink.h"},
    "resolv.h": {"resolver.c"},
}

_IMPORT = re.compile(r"^\s*(?:from|import) (\w+)", re.MULTILINE)
_INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]', re.MULTILINE)


def _own_problem(folder: PurePosixPath, header: str) -> str | None:
    """Return what is wrong with an include of a header of this repository; None if nothing is."""
    layer = header.rpartition("/")[0]
    if folder.parts[0] == "agents" and not layer:
        return None
    if layer not in LAYERS:
        allowed = ", ".join(f"{name}/" for name in LAYERS)
        return f'"{header}" is in no layer of common/: {allowed}'
    if folder.parts[0] == "common" and LAYERS.index(layer) > LAYERS.index(folder.name):
        return f'{folder}/ must not include "{header}", which is in a higher layer'
    return None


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
    """Yield every include in common/ and agents/ that the layers do not allow; tests may include
    everything.
    """
    for name, text in files.items():
        path = PurePosixPath(name)
        if not is_c(name) or path.parts[0] not in ("common", "agents") or "tests" in path.parts:
            continue
        depth = 4 if name.startswith(("agents/postgresql/decide/", "agents/nginx/accepts/")) else 3
        if len(path.parts) != depth or (path.parts[0] == "common" and path.parts[1] not in LAYERS):
            yield Finding(name, 1, "C source must be in common/LAYER/ or agents/AGENT/")
            continue
        code = code_of(text, keep_strings=True)
        for match in _INCLUDE.finditer(code):
            if match[1] == "<":
                problem = _library_problem(path.name, match[2])
            else:
                problem = _own_problem(path.parent, match[2])
            if problem is not None:
                yield Finding(name, line_at(code, match.start(1)), problem)
