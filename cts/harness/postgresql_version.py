# SPDX-License-Identifier: GPL-2.0-or-later
"""The PostgreSQL of this system, which the nodes have too. The templates and the manual name version 15."""

import re
from pathlib import Path

from lab.state import LabError

_EXAMPLE = re.compile(r"(?<=/postgresql/)15(?=/)")


def installed() -> str:
    """Return the newest major version. Raises LabError if there is none."""
    servers = Path("/usr/lib/postgresql").glob("*/bin/postgres")
    if versions := [server.parents[1].name for server in servers]:
        return max(versions, key=float)
    raise LabError("PostgreSQL is not installed; run 'make deps'")


def programs() -> str:
    """Return the directory of the server's programs."""
    return f"/usr/lib/postgresql/{installed()}/bin"


def adapted(text: str) -> str:
    """Put the installed version into the paths of an example, as an operator does."""
    return _EXAMPLE.sub(lambda _example: installed(), text)
