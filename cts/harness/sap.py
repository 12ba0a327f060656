# SPDX-License-Identifier: GPL-2.0-or-later
"""SAP in the lab: its directories, and ASCS and ERS with stand-ins for SAP's programs."""

import json
import time
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from lab import history
from lab.handle import Lab
from lab.state import LabError, until

from harness import owners, stand_ins
from harness.stand_ins import ANY_CLONE, SETTLE_S, Agent

STAND_INS = Path(__file__).with_name("sap_stand_ins")
PROGRAMS = ("sapstartsrv", "sapcontrol", "msg_server", "enq_server", "enq_replicator")
SID = "HA1"
# A client in each zone, so that both route tables are used.
CLIENTS = ("client", "client-c")


@dataclass(frozen=True)
class Instance:
    """An SAP instance, with the names of the ready configuration."""

    group: str
    name: str
    host: str
    address: str

    @property
    def number(self) -> str:
        return self.name[-2:]

    @property
    def profile(self) -> str:
        return f"/usr/sap/{SID}/SYS/profile/{SID}_{self.name}_{self.host}"

    @property
    def resource(self) -> str:
        return f"{self.group}-instance"

    @property
    def url(self) -> str:
        """Return where the stand-in for the enqueue server or replicator answers."""
        return f"http://{self.address}:39{self.number}/"


ASCS = Instance("ascs", "ASCS00", "sapascs", "10.1.0.10")
ERS = Instance("ers", "ERS10", "sapers", "10.1.0.11")


def add_directory(lab: Lab, path: str) -> None:
    """Give each node a directory such as /hana, also after a reboot. Its files are in /srv."""
    name = Path(path).name
    command = [str(STAND_INS / "add-directory"), path, f"/srv/{name}"]
    for node in lab.topology.nodes:
        drop_ins = lab.files.node(node) / "etc-systemd-system" / "corosync.service.d"
        drop_ins.mkdir(exist_ok=True)
        (drop_ins / f"{name}.conf").write_text(f"[Service]\nExecStartPre={' '.join(command)}\n")
        lab.exec(node, "mkdir", f"/srv/{name}")
        lab.exec(node, *command)


def add_hana_hook(lab: Lab) -> None:
    """Give each node a global.ini that names the hook for the replication."""
    add_directory(lab, "/usr/sap")
    directory = f"/usr/sap/{SID}/SYS/global/hdb/custom/config"
    script = 'mkdir -p "$0"; printf %s "$1" >"$0/global.ini"; sync -f "$0"'
    hook = "[ha_dr_provider_saphanasr]\nprovider = SAPHanaSR\n"
    for node in lab.topology.nodes:
        lab.exec(node, "sh", "-ec", script, directory, hook)


def install(lab: Lab) -> None:
    """Install both instances and the agent SAPStartSrv on all nodes.

    Each node gets a copy of the files, which would be on EFS.
    """
    agent = str(STAND_INS / "SAPStartSrv")
    providers = ("heartbeat", "suse")
    stand_ins.install(
        lab,
        tuple(
            Agent(name, "SAPStartSrv", agent, ("InstanceName",), ANY_CLONE) for name in providers
        ),
    )
    add_directory(lab, "/usr/sap")
    for node in lab.topology.nodes:
        for instance in (ASCS, ERS):
            _write_instance(lab.files.node(node) / "srv" / "sap", instance)


def _write_instance(usr_sap: Path, instance: Instance) -> None:
    programs = usr_sap / SID / instance.name / "exe"
    programs.mkdir(parents=True)
    for name in PROGRAMS:
        (programs / name).symlink_to(STAND_INS / "programs.py")
    parameters = {
        "INSTANCE_NAME": instance.name,
        "SAPSYSTEM": instance.number,
        "SAPLOCALHOST": instance.host,
        "enq/serverhost": ASCS.host,
        "enq/serverinst": ASCS.number,
        "enq/replicatorhost": ERS.host,
        "enq/replicatorinst": ERS.number,
    }
    profile = usr_sap / Path(instance.profile).relative_to("/usr/sap")
    profile.parent.mkdir(parents=True, exist_ok=True)
    profile.write_text("".join(f"{name} = {value}\n" for name, value in parameters.items()))


def start_by_hand(lab: Lab, instance: Instance, node: str) -> None:
    """Start an instance without the cluster, as SAP's installer leaves it."""
    programs = f"/usr/sap/{SID}/{instance.name}/exe"
    user = f"{SID.lower()}adm"
    lab.exec(node, f"{programs}/sapstartsrv", f"pf={instance.profile}", "-D", "-u", user)
    lab.exec(node, f"{programs}/sapcontrol", "-nr", instance.number, "-function", "Start")


@dataclass
class CentralServices:
    """Observes both instances, and keeps the locks that a client has set."""

    lab: Lab
    locks: list[str] = field(default_factory=list)
    began: float = field(default_factory=time.monotonic)

    def _ask(self, instance: Instance, client: str) -> Any:
        asked = self.lab.exec(client, "curl", "-sf", "-m", "5", instance.url, check=False)
        return json.loads(asked.stdout) if asked.returncode == 0 else None

    def placement(self) -> tuple[str, str] | None:
        """Return the nodes of ASCS and ERS, if the cluster has started both."""
        try:
            status = self.lab.cluster()
        except LabError:  # the DC is lost, and another one is being elected
            return None
        path = ".//resource[@id='{}'][@role='Started'][@failed='false']/node"
        ascs, ers = (status.find(path.format(each.resource)) for each in (ASCS, ERS))
        return None if ascs is None or ers is None else (ascs.attrib["name"], ers.attrib["name"])

    def wait_apart(self) -> tuple[str, str]:
        """Wait until ASCS and ERS serve on different nodes; return these."""

        def apart() -> tuple[str, str] | None:
            nodes = self.placement()
            return nodes if nodes and nodes[0] != nodes[1] else None

        nodes = until(apart, SETTLE_S, "ASCS and ERS to run on different nodes", 1)
        self.wait_served(*nodes)
        return nodes

    def wait_served(self, ascs: str, ers: str) -> None:
        """Wait until the instances run on these nodes, and all clients reach them there. Check that
        the enqueue server has all locks, and wait until the replicator has them.
        """
        until(lambda: self.placement() == (ascs, ers), SETTLE_S, f"ASCS on {ascs}, ERS on {ers}", 1)
        self.lab.exec(ascs, "crm_resource", "--wait", timeout_s=SETTLE_S)
        for instance, node in ((ASCS, ascs), (ERS, ers)):
            assert owners.of_routes(self.lab, instance.address) == {node}
            self._wait_answer(instance, node)

    def _wait_answer(self, instance: Instance, node: str) -> None:
        wanted = [{"node": node, "locks": self.locks}] * len(CLIENTS)
        until(
            lambda: [self._ask(instance, client) for client in CLIENTS] == wanted,
            SETTLE_S,
            f"{instance.name} on {node} to answer all clients with the locks {self.locks}",
            0.5,
        )

    def begin(self) -> tuple[str, str]:
        """Begin a test with a new lock that ERS has copied; return the nodes of ASCS and ERS."""
        nodes = self.wait_apart()
        self.locks.append(f"lock-{len(self.locks)}")
        self.lab.exec(CLIENTS[0], "curl", "-sf", "-X", "POST", ASCS.url + self.locks[-1])
        self._wait_answer(ERS, nodes[1])
        self.began = time.monotonic()
        return nodes

    def operations(self, prefix: str = "") -> list[tuple[str, str, str]]:
        """Return the starts and stops since the test began, as action, resource and node, of the
        resources of SAP whose names begin with a prefix.
        """
        return [
            (each.action, each.resource, each.node)
            for each in history.operations(self.lab)
            if each.t >= self.began
            and each.resource.startswith((ASCS.group, ERS.group))
            and each.resource.startswith(prefix)
        ]

    def fenced(self) -> list[str]:
        """Return the nodes that EC2 has stopped since the test began."""
        return [event.node for event in history.stops(self.lab) if event.t >= self.began]

    def failed(self) -> list[str]:
        """Return the resources that have failed since the test began."""
        return [each.resource for each in history.failures(self.lab) if each.t >= self.began]
