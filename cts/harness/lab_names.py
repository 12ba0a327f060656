# SPDX-License-Identifier: GPL-2.0-or-later
"""Names of the tests' labs, different for each checkout so that several can run in parallel."""

import os
from hashlib import sha256

from lab.handle import Lab
from lab.state import REPOSITORY, ROOT

# Set $AWS_LAB to choose the prefix, for example to inspect a lab.
PREFIX = os.environ.get("AWS_LAB") or f"cts{sha256(bytes(REPOSITORY)).hexdigest()[:4]}"


def lab_name(purpose: str) -> str:
    return f"{PREFIX}_{purpose}"


def remove_left() -> list[str]:
    """Remove the labs that killed test runs of this checkout have left; returns their names."""
    left = [path.name for path in sorted(ROOT.glob(f"{PREFIX}_*")) if path.is_dir()]
    for name in left:
        Lab(name).down()
    return left
