# SPDX-License-Identifier: GPL-2.0-or-later
"""No program needs a library of Pacemaker, which has another name after a major upgrade."""

import re
import subprocess
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from lab.state import REPOSITORY

PACEMAKER = re.compile(r"lib(crm|cib|lrmd|pacemaker|pe_|stonith)")
FOLDERS = sorted({source.parent for source in REPOSITORY.glob("agents/*/*.c")})


@pytest.mark.parametrize("folder", FOLDERS, ids=lambda path: path.name)
def test_program_needs_no_library_of_pacemaker(folder: Path) -> None:
    (program,) = (
        path for kind in ("agents", "fence", "bin") for path in (BUILD / kind).glob(folder.name)
    )
    dynamic = subprocess.check_output(["readelf", "--dynamic", program], text=True)
    needed = re.findall(r"\(NEEDED\).*\[(.+)\]", dynamic)
    assert any(name.startswith("libc.so") for name in needed)
    assert list(filter(PACEMAKER.match, needed)) == []
