# SPDX-License-Identifier: GPL-2.0-or-later
"""The programs of a replicated disk, with Pacemaker's tools on a file, and stand-ins for DRBD.

The stand-ins answer as DRBD 8.4 does, and log the calls that change something.
"""

import os
import re
import shutil
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

from harness.agent_runner import BUILD
from harness.definition import design

TIME = "1798680000"
_OPTIONS = """--name db --service nginx --disk n1=/dev/a,n2=/dev/b --dns-name db.corp.example
    --clients 172.16.0.0/24 --region ap-northeast-1 --nodes n1=10.0.2.10,n2=10.2.2.10
    --regions n1=ap-northeast-1,n2=ap-northeast-3 --instances n1=i-0a1b,n2=i-0c2d"""
_PATHS = r"/usr/libexec/ocf-aws|/var/lib/|/run/|/proc/drbd|/sys/dev/block|/etc/drbd\.d"
_LOG = 'echo "${0##*/} $*" >>calls'
_TOOLS = {
    "id": "echo 0",
    "uname": "echo n2",
    "crm_node": "echo n2",
    "sleep": ":",
    "debugfs": f"echo {TIME}",
    "findmnt": "case $* in *drbd0) echo $PWD/srv ;; *) exit 1 ;; esac",
    "lsblk": "echo db-drbd",
    "drbdsetup": "cat events",
    "drbdadm": rf"""case $* in
        *sh-ll-dev*) echo $PWD/by-partlabel/db-drbd ;;
        sh-dev*) echo /dev/drbd0 ;;
        sh-resources) ;;
        cstate*) grep -o 'Connect[a-z]*' events ;;
        dstate*) echo Consistent/DUnknown ;;
        *role*) sed -n 's|.*resource.*role:\(\w*\).*|\1/Unknown|p' events ;;
        *) {_LOG} ;;
        esac""",
    "attrd_updater": _LOG,
    "crm_resource": _LOG,
    "stonith_admin": f"{_LOG}; crm_simulate -QS -x cib.xml -O cib.xml >/dev/null",
}


class DiskNode:
    """The node n2 of a mirror in a directory. At first it follows n1, which serves."""

    def __init__(self, root: Path, *options: str):
        self.root, self.cib = root, root / "cib.xml"
        design(root, _OPTIONS, *options)
        for name, commands in _TOOLS.items():
            self.tool(name, commands)
        for path in ("libexec/mirror", "libexec/drbd-secret", "provider/drbd"):
            text = self.relocated((BUILD / path).read_text())
            self.write(f"usr/libexec/ocf-aws/{Path(path).name}", text).chmod(0o755)
        (root / "usr/libexec/ocf-aws/decide").symlink_to(BUILD / "libexec/decide")
        # It calls the programs that are installed beside it.
        shutil.copy(BUILD / "bin/ocf-aws", self.write("usr/bin/ocf-aws", ""))
        self.write("resource.d/linbit/drbd", '#!/bin/sh\necho "linbit $1" >>calls').chmod(0o755)
        for path in (
            "proc/drbd",
            "calls",
            "etc/drbd.d/global_common.conf",
            "srv/data",
            "by-partlabel/db-drbd",
        ):
            self.write(path, "")
        self.attach("vol-0000000a")
        self.drbd("Secondary", "Primary")
        cluster = ET.parse(self.cib)
        cluster.getroot().set("dc-uuid", "2")
        cluster.write(self.cib)
        self.simulate("--node-up=n1", "--node-up=n2")
        for node in ("n1", "n2"):
            self.set("master-db-drbd", "10000", f"--node={node}", "--lifetime=reboot")
        self.simulate()

    def relocated(self, script: str) -> str:
        return re.sub(_PATHS, lambda found: f"{self.root}{found[0]}", script)

    def write(self, path: str, text: str) -> Path:
        file = self.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def tool(self, name: str, commands: str) -> None:
        self.write(f"bin/{name}", f"#!/bin/sh\n{commands}\n").chmod(0o755)

    def run(self, *argv: str, code: int = 0) -> str:
        environment = {
            "PATH": f"{self.root}/bin:{self.root}/usr/libexec/ocf-aws:{os.environ['PATH']}",
            "CIB_file": str(self.cib),
            "TZ": "UTC",
        }
        done = subprocess.run(
            argv,
            cwd=self.root,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            timeout=120,
            check=False,
        )
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    def calls(self) -> str:
        """Return the changes that the stand-ins were asked for since the last call."""
        logged = (self.root / "calls").read_text()
        self.write("calls", "")
        return logged

    def simulate(self, *events: str) -> None:
        self.run("crm_simulate", "-QS", "--quorum=true", "-x", "cib.xml", "-O", "cib.xml", *events)

    def set(self, name: str, value: str, *where: str) -> None:
        self.run("crm_attribute", f"--name={name}", f"--update={value}", *where)

    def lose_other(self) -> None:
        cluster = ET.parse(self.cib)
        for state in cluster.iterfind("status/node_state[@uname='n1']"):
            state.attrib |= {"in_ccm": "false", "crmd": "offline", "join": "down"}
        cluster.write(self.cib)

    def attach(self, volume: str) -> None:
        number = self.root.stat().st_dev
        device = f"sys/dev/block/{os.major(number)}:{os.minor(number)}"
        self.write(f"{device}/device/serial", volume.replace("-", "") + "\n")

    def drbd(self, role: str | None, peer: str = "Unknown") -> None:
        """Set the roles of the disks. With None, DRBD is stopped here."""
        link, flow, disk = (
            ("Connecting", "Off", "DUnknown")
            if peer == "Unknown"
            else ("Connected", "Established", "UpToDate")
        )
        lines = [
            f"resource name:db role:{role} suspended:no",
            f"connection name:db conn-name:peer connection:{link} role:{peer}",
            "device name:db volume:0 minor:0 disk:UpToDate",
            f"peer-device name:db conn-name:peer volume:0 replication:{flow} peer-disk:{disk}",
        ]
        self.write(
            "events", "".join(f"exists {line}\n" for line in [*(lines if role else []), "-"])
        )
