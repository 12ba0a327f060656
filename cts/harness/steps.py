# SPDX-License-Identifier: GPL-2.0-or-later
"""Single steps of the scripts that `ocf-aws setup` writes."""

import shlex

from lab.state import REPOSITORY


def steps(*names: str, **variables: object) -> str:
    """Return a script that assigns variables, and then runs steps such as "node/plan"."""
    head = "".join(f"{name}={shlex.quote(str(value))}\n" for name, value in variables.items())
    return head + "".join((REPOSITORY / f"xml/parts/{name}.sh").read_text() for name in names)
