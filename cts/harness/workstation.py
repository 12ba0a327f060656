# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator's machine in a lab. It reaches the other machines by real ssh, as the user admin."""

import contextlib
import re
import shlex
import shutil
import subprocess
import threading
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from lab import netns
from lab.handle import Lab
from lab.machines import guest
from lab.state import REPOSITORY, LabError, until

PROGRAM = REPOSITORY / "cts" / "ocf-aws-acceptance"
LOGIN_S, RESTORE_S = 120, 300
# The machines share the host's /etc, so each mounts its own users. Unlike OpenSSH's server, the
# package of Dropbear's enables no service on the host.
_SERVER = """
home=/run/admin
if [ ! -d $home ]; then
    install -d -o 1900 $home $home/.ssh
    echo "$1" >$home/.ssh/authorized_keys
    { cat /etc/passwd; echo "admin:*:1900:100::$home:/bin/bash"; } >/run/passwd
    mount --bind /run/passwd /etc/passwd
    mount -t tmpfs -o mode=755 tmpfs /etc/sudoers.d
    echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin
    eval "$2"
    dropbearkey -t ed25519 -f /run/host-key >/dev/null
fi
exec dropbear -F -E -s -r /run/host-key -P /run/dropbear.pid
"""
# A machine has its own users, and OpenSSH's server.
_ADD_USER = """
useradd --create-home --shell /bin/bash --password '*' admin
install -d -o admin ~admin/.ssh
echo "$1" >~admin/.ssh/authorized_keys
echo 'admin ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/admin
sync
"""
_SETTINGS = """
Host *
    User admin
    IdentityFile {key}
    IdentitiesOnly yes
    IdentityAgent none
    StrictHostKeyChecking no
    UserKnownHostsFile /dev/null
    LogLevel ERROR
"""


class Acceptance:
    """A running acceptance test. Its output is kept, and printed for pytest to show."""

    def __init__(self, argv: list[str], directory: Path):
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(
            argv, stdin=pipe, stdout=pipe, stderr=subprocess.STDOUT, text=True
        )
        self.output = ""
        self._directory = directory

    def read_until(self, text: str | None) -> None:
        """Read up to a line that contains a text; with None, to the end."""
        assert self.process.stdout is not None
        for line in self.process.stdout:
            print(line, end="", flush=True)
            self.output += line
            if text is not None and text in line:
                return
        assert text is None, f"the acceptance test has ended without '{text}'"

    def type(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def finish(self) -> int:
        self.read_until(None)
        with self.process:
            return self.process.wait()

    def report(self) -> str:
        (file,) = self._directory.glob("acceptance-*.txt")
        return file.read_text()

    def verdicts(self, section: str = "Cases") -> dict[str, str]:
        """Return the verdicts in a section of the report, by title."""
        text = self.report().partition(f"== {section}\n")[2].partition("\n== ")[0]
        found = re.findall(r"^(passed|warning|skipped|FAILED): (.*)$", text, re.MULTILINE)
        return {title: verdict for verdict, title in found}

    def played(self) -> list[str]:
        """Return the titles of the cases that have succeeded. A busy machine causes warnings."""
        return [title for title, found in self.verdicts().items() if found in ("passed", "warning")]


@dataclass(frozen=True)
class Workstation:
    lab: Lab
    client: str  # the machine whose network the operator has
    nodes: list[str]
    directory: Path

    @property
    def settings(self) -> Path:
        return self.directory / "ssh_config"

    def command(self, *argv: str) -> list[str]:
        """Return the command line that runs a program of this host in the operator's network."""
        return ["nsenter", f"--net={netns.path(self.lab.files.netns(self.client))}", *argv]

    def can_log_in(self, name: str) -> bool:
        ssh = ["ssh", "-F", str(self.settings), "-o", "ConnectTimeout=2", name, "true"]
        return subprocess.run(self.command(*ssh), capture_output=True, check=False).returncode == 0

    def run(self, command: str) -> Acceptance:
        """Start a command line of the acceptance test. Its report replaces that of the last run."""
        for report in self.directory.glob("acceptance-*"):
            report.unlink()
        argv = self.command("env", "LC_ALL=C.UTF-8", "sh", "-c", f"exec {command}")
        return Acceptance(argv, self.directory)

    def start(self, *options: str) -> Acceptance:
        """Start the acceptance test for all nodes and the client."""
        own = ["--ssh", f"ssh -F {self.settings}", "--output", str(self.directory)]
        if self.lab.topology.has_machines and "--disrupt" in options:
            own.append(
                "--interval=3"
            )  # five forks a second would take all of a machine's processor
        return self.run(
            shlex.join([str(PROGRAM), *own, "--client", self.client, *options, *self.nodes])
        )

    def play(self, cases: Iterable[str], *options: str) -> list[str]:
        """Pass some cases; returns the titles of those that applied, without the move back."""
        chosen = [f"--case={case}" for case in cases]
        run = self.start("--disrupt", "--yes", "--timeout=240", *chosen, *options)
        assert run.finish() == 0
        return [title for title in run.played() if not title.endswith("first node")]


def wait_restored(lab: Lab, cluster: str | None = None) -> None:
    """Wait until a cluster is healthy, and nothing of an acceptance test is left on its nodes."""

    def is_clean(name: str) -> bool:
        left = "nft list tables | grep ocf_aws_acceptance || pgrep -f '^python3 -I -c' || echo none"
        return lab.exec(name, "sh", "-c", left).stdout == "none\n"

    def is_restored() -> bool:
        nodes = lab.topology.cluster(cluster)
        wrong = (
            # Pacemaker 2.1.5 lists a degraded result until a cleanup, though its cause has ended.
            "failure[@exitcode!='190']",
            "node[@standby='true']",
            "resource[@failed='true']",
            "resource[@pending]",
        )
        try:
            status = lab.cluster(cluster)
            return (
                lab.online(cluster) == set(nodes)
                and all(status.find(f".//{path}") is None for path in wrong)
                and all(
                    status.find(f"./resources/{path}[@role='Stopped']") is None
                    for path in ("resource", "group/resource")
                )
                and all(map(is_clean, nodes))
            )
        except LabError:  # a node is off
            return False

    until(is_restored, RESTORE_S, "the cluster to be healthy, without a cut", 1)


def _serve(lab: Lab, name: str, arguments: list[str], log: Path, stop: threading.Event) -> None:
    """Run the server on a machine, again after each boot."""
    with open(log, "a") as output:
        while not stop.wait(0.2):
            # The machine may be off.
            with contextlib.suppress(LabError):
                argv = lab.command(name, "sh", "-ec", _SERVER, "sh", *arguments)
                server = subprocess.Popen(argv, stdin=subprocess.DEVNULL, stderr=output)
                while server.poll() is None and not stop.wait(0.2):
                    pass
                server.kill()
                server.wait()


@contextlib.contextmanager
def connected(
    lab: Lab,
    directory: Path,
    client: str = "client",
    cluster: str | None = None,
    at_boot: str = "",
    more: Iterable[str] = (),
) -> Iterator[Workstation]:
    """Run ssh servers on the nodes, a client and `more` machines, for the duration of a with
    statement. Each machine first runs the commands `at_boot`.
    """
    if not shutil.which("dropbear"):
        raise LabError("dropbear is not installed; run 'make deps'")
    if guest.is_machine(lab.files, client):
        raise LabError(f"the operator cannot use the network of the machine '{client}'")
    workstation = Workstation(lab, client, list(lab.topology.cluster(cluster)), directory)
    key = directory / "key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    names = [*workstation.nodes, client, *more]
    hosts = {name: lab.topology.member(name).enis[0].ip for name in names}
    listed = "".join(f"Host {name}\n    HostName {address}\n" for name, address in hosts.items())
    workstation.settings.write_text(listed + _SETTINGS.format(key=key))
    arguments, stop = [key.with_suffix(".pub").read_text(), at_boot], threading.Event()
    machines = [name for name in names if guest.is_machine(lab.files, name)]
    for name in machines:
        lab.exec(name, "sh", "-ec", _ADD_USER, "sh", arguments[0])
    servers = [
        threading.Thread(
            target=_serve, args=(lab, name, arguments, directory / f"{name}.log", stop)
        )
        for name in names
        if name not in machines
    ]
    try:
        for server in servers:
            server.start()
        for name in names:
            until(partial(workstation.can_log_in, name), LOGIN_S, f"ssh to {name}", 0.5)
        yield workstation
    finally:
        stop.set()
        for server in servers:
            server.join()
