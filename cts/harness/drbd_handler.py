# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the installed handlers of drbd-utils as DRBD does, but without its kernel module."""

import re
import shlex
import xml.etree.ElementTree as ET

from lab.state import TEMPLATES

FILES = {"8.4": "drbd-8.4.conf", "9": "drbd.conf"}
WRAPPER = "/usr/libexec/ocf-aws/drbd-fence-peer"
# Exit codes. With the first two DRBD lets writes go on. The last is that of the stub of sleep.
PEER_IS_BANNED, PEER_IS_FENCED, FAILED, WAITS = 4, 7, 1, 99

# For $BASH_ENV: the disk of n1 is primary and up to date, and that of n2 is $PEER_DISK.
STUBS = f"""
# A handler sleeps 2 s while it waits for fencing, and 1 s before it repeats a change of the CIB.
sleep() {{ [ "$1" = 1 ] || exit {WAITS}; command sleep 1; }}
sed() {{
    [ "${{*: -1}}" = /proc/drbd ] || {{ command sed "$@"; return; }}
    echo " 0: cs:WFConnection ro:Primary/Unknown ds:UpToDate/$PEER_DISK C s-----" | command sed "${{@:1:$#-1}}"
}}
drbdsetup() {{
    printf 'exists %s\\n' 'resource name:db role:Primary' 'connection name:db peer-node-id:1 role:Unknown' \\
        'device name:db volume:0 disk:UpToDate' "peer-device name:db peer-node-id:1 volume:0 peer-disk:$PEER_DISK" -
}}
"""
_VARIABLES = {
    "8.4": ["DRBD_PEER=n2"],
    "9": ["DRBD_MY_NODE_ID=0", "DRBD_NODE_ID_0=n1", "DRBD_NODE_ID_1=n2", "UP_TO_DATE_NODES=0x1"],
}


def configuration(version: str) -> str:
    """Return the recorded file for a version of DRBD."""
    return (TEMPLATES / FILES[version]).read_text()


def without_wrapper(text: str) -> str:
    """Return a configuration as earlier versions of ocf-aws wrote it."""
    return text.replace(f"{WRAPPER} ", "")


def command(version: str, handler: str, stubs: str) -> list[str]:
    """Return the command line of "fence-peer" or "unfence-peer", given a file with STUBS."""
    (line,) = re.findall(rf'^ *{handler} "(.*)";$', configuration(version), flags=re.MULTILINE)
    variables = ["DRBD_RESOURCE=db", "DRBD_MINOR=0", *_VARIABLES[version], f"BASH_ENV={stubs}"]
    variables.append(f"PEER_DISK={'DUnknown' if handler == 'fence-peer' else 'UpToDate'}")
    # A handler that is traced writes to stderr instead of the system log.
    return ["env", "SHELLOPTS=xtrace", *variables, *shlex.split(line), "--lock-file=NONE"]


def banned(status: ET.Element) -> list[str]:
    """Return the nodes that a handler's constraint keeps from promotion, given crm_mon's XML."""
    bans = status.iterfind("bans/ban[@promoted-only='true']")
    return [ban.attrib["node"] for ban in bans if ban.attrib["id"].startswith("drbd-fence-by-")]
