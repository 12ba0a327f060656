# SPDX-License-Identifier: GPL-2.0-or-later
"""Process 1 of a machine on this host: `python -m lab.machines.init LAB NAME`.

It runs the machine's kernel, its DHCP server and the connection for commands, in a pid namespace. So
the kernel of the host ends them all when this process is killed, as for a node of lab.init.
"""

import contextlib
import os
import resource
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time
from pathlib import Path

from lab import init, netns, volume, volume_ids
from lab.machines import card, guest, image
from lab.node import SHUTDOWN_SIGNAL, host_name
from lab.state import State
from lab.topology import Member, Topology

MEMORY = "1024M"
RETRY_S = 0.5
END_S = 10
# The directory of the kernel's management console, in guest.directory().
CONSOLE = "console"
_FIRST_WORDS = b"Core dump limits"
# From the timer of softdog the kernel cannot start itself anew: it ends or hangs. So it is killed.
_RESET_WORDS = b"softdog: Initiating system reboot"
_WITH_LIBRARIES = 'mount --bind "$0" /usr/lib/x86_64-linux-gnu; exec "$@"'
_SSH_OPTIONS = (
    "ControlMaster=yes",
    "BatchMode=yes",
    "StrictHostKeyChecking=no",
    "UserKnownHostsFile=/dev/null",
    "LogLevel=ERROR",
    "KexAlgorithms=curve25519-sha256",
    # A machine that has reset itself answers the first of these probes after its boot with RST.
    "ServerAliveInterval=3",
    "ServerAliveCountMax=20",
)


def _kernel(state: State, member: Member) -> list[str]:
    files = guest.directory(state, member.name)
    disk = (files / guest.IMAGE).resolve()
    return [
        *("unshare", "--mount", "sh", "-ec", _WITH_LIBRARIES, str(disk.with_name(image.LIBRARIES))),
        str(disk.with_name(image.KERNEL)),
        f"mem={MEMORY}",
        f"ubd0={files / guest.ROOT},{disk}",
        f"ubd1={files / guest.DATA}",
        f"ubd2r={files / guest.SEED}",
        f"lab.ubda={volume_ids.serial(state, member.name, volume.ROOT)}",
        f"lab.ubdb={volume_ids.serial(state, member.name, volume.DATA)}",
        "root=/dev/ubda",
        "rw",
        f"eth0=tuntap,{card.TAP},{member.enis[0].mac}",
        # The only directory of this host that the machine sees.
        f"hostfs={state.node(member.name) / 'log' / 'pacemaker'}",
        "con=null",
        "con0=null,fd:1",
        f"uml_dir={files}",
        f"umid={CONSOLE}",
        f"systemd.hostname={host_name(member.name)}",
        "loglevel=4",
        "pty.legacy_count=0",
        # This driver of user-mode Linux would take /dev/watchdog, which an instance of EC2 lacks.
        "initcall_blacklist=harddog_miscdev_init",
    ]


def _keep_connection(state: State, member: Member) -> None:
    """Open the connection for commands whenever the machine accepts one."""
    address = member.enis[0].ip
    path = guest.directory(state, member.name) / guest.CONNECTION
    options = [f"-o{option}" for option in (*_SSH_OPTIONS, f"ControlPath={path}")]
    while True:
        try:
            with socket.socket() as probe:
                probe.settimeout(RETRY_S)
                probe.connect((address, 22))
        except OSError:
            time.sleep(RETRY_S)
            continue
        ssh = ["ssh", "-Fnone", "-N", "-i", str(guest.key(state)), *options, f"root@{address}"]
        subprocess.run(ssh, stdin=subprocess.DEVNULL, check=False)
        time.sleep(RETRY_S)


def _follow_console(
    state: State, name: str, kernel: subprocess.Popen[bytes], reset: threading.Event
) -> None:
    """Log the console. Record a reboot, for which the kernel starts itself anew, and a reset."""
    has_booted = False
    for line in kernel.stdout or ():
        if _FIRST_WORDS in line and not reset.is_set():
            if has_booted:
                state.event("power", node=name, state="off")
                state.event("boot", node=name)
            has_booted = True
        if _RESET_WORDS in line:
            reset.set()
            kernel.kill()
        os.write(sys.stderr.fileno(), line)


def _run_kernel(state: State, member: Member) -> str:
    """Run the kernel until it ends. Returns why: "off", "panic" or "reset"."""
    shutil.rmtree(guest.directory(state, member.name) / CONSOLE, ignore_errors=True)
    # At its end the kernel signals its process group.
    kernel = subprocess.Popen(
        _kernel(state, member),
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    reset = threading.Event()
    arguments = (state, member.name, kernel, reset)
    console = threading.Thread(target=_follow_console, args=arguments, daemon=True)
    console.start()
    if kernel.wait() == 0:
        return "off"
    # Its processes would keep the disks and the tap device. The console ends with the last of them.
    with contextlib.suppress(ProcessLookupError):
        os.killpg(kernel.pid, signal.SIGKILL)
    console.join(END_S)
    return "reset" if reset.is_set() else "panic"


def _press_power_button(files: Path) -> None:
    """Send Ctrl-Alt-Del, by the protocol of uml_mconsole: magic, version, length, command."""
    words = b"".join(number.to_bytes(4, sys.byteorder) for number in (0xCAFEBABE, 2, 3))
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as console:
        console.bind("")
        try:
            console.sendto(words + b"cad", str(files / CONSOLE / "mconsole"))
        except OSError as error:
            print(f"the kernel does not notice the power button: {error}", flush=True)


def _be_init(state: State, name: str) -> None:
    member = Topology.load(state).member(name)
    files = guest.directory(state, name)
    (files / guest.CONNECTION).unlink(missing_ok=True)
    card.connect(state, member)
    signal.signal(SHUTDOWN_SIGNAL, lambda *_: _press_power_button(files))
    console = sys.stderr.fileno()
    subprocess.Popen(card.dhcp_server(member), stdin=subprocess.DEVNULL, stdout=console)
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    print("ready", flush=True)
    os.dup2(console, 1)
    threading.Thread(target=_keep_connection, args=(state, member), daemon=True).start()
    while True:
        end = _run_kernel(state, member)
        state.event("power", node=name, state="off", panic=end == "panic")
        if end != "reset":
            break
        state.event("boot", node=name)
    if end == "panic":  # An instance then keeps running until somebody stops it.
        threading.Event().wait()


def main() -> None:
    """Print the pid of process 1, which continues after it has read a line, and prints "ready"."""
    state, name = State(sys.argv[1]), sys.argv[2]
    init.enter_network(netns.path(state.netns(name)))
    os.unshare(os.CLONE_NEWPID)
    if pid := os.fork():
        print(pid, flush=True)
    elif sys.stdin.readline():
        _be_init(state, name)


if __name__ == "__main__":
    main()
