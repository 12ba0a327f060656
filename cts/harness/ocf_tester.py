# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs ocf-tester, the program that checks an agent against the OCF standard."""

import re

from lab.handle import Lab

from harness.agent_runner import INSTALLED

DOCTYPE = '"ra-api-1.dtd">'
# The attributes of OCF 1.1 that the DTD lacks. In the metadata, Pacemaker would complain of them.
ATTRIBUTES = (
    '"ra-api-1.dtd" [<!ATTLIST parameter unique-group CDATA #IMPLIED reloadable (0|1) "0">'
    "<!ATTLIST action name CDATA #REQUIRED>]>"
)
# ocf-tester validates the metadata by the DTD of OCF 1.0, so one of its tests fails. These are the
# errors of xmllint about OCF 1.1, each with the line of the metadata and a pointer into it.
REJECTION = "Your agent produces meta-data which does not conform to ra-api-1.dtd"
ABOUT_OCF_1_1 = re.compile(
    r"^-:\d+: .*validity error : "
    r"(No declaration for attribute (reloadable|unique-group) of element parameter"
    r'|Value "reload-agent" for attribute name of action is not among the enumerated set)\n'
    r"(.*\n\s*\^\n)?",
    re.MULTILINE,
)


def complaints(lab: Lab, where: str, agent: str, parameters: dict[str, str]) -> list[str]:
    """Test an agent on a node. Returns what ocf-tester and the agent complain of.

    The rejection of what OCF 1.1 has added to the metadata is expected, and is left out.
    """
    options = [word for name, value in parameters.items() for word in ("-o", f"{name}={value}")]
    path = f"{INSTALLED}/{agent}"
    done = lab.exec(where, "ocf-tester", "-n", "tested", *options, path, check=False)
    lines = done.stdout.splitlines()
    failed = [line for line in lines if line.startswith("*") and "(optional)" not in line]
    # The exit code of xmllint depends on its version.
    found = [re.sub(rf"^\* rc=\d+: (?={REJECTION})", "", line) for line in failed]
    found += ABOUT_OCF_1_1.sub("", done.stderr).splitlines()
    for expected in (REJECTION, f"Tests failed: {path} failed 1 tests"):
        assert expected in found, found
        found.remove(expected)
    return found
