# SPDX-License-Identifier: GPL-2.0-or-later
"""Process 1 of a node: `python -m lab.init LAB NODE BOOT_SECONDS`.

It enters the node's namespaces, starts the cluster after BOOT_SECONDS, and then collects dead child
processes. When this process is killed, the kernel ends all other processes of the node. lab.node
starts it and writes its output to the node's console.log.
"""

import contextlib
import ctypes
import json
import os
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

from lab import booth, clock, netns, stack, syslog, volume, volume_ids, watchdog
from lab.node import SHUTDOWN_SIGNAL, host_name
from lab.state import CLEAN_ENV, REPOSITORY, State

MS_NOSUID, MS_NODEV, MS_NOEXEC = 2, 4, 8
MS_BIND, MS_REC, MS_SLAVE = 4096, 16384, 1 << 19
MNT_DETACH = 2
PR_CAPBSET_DROP = 24

OCF_AGENTS = Path("/usr/lib/ocf/resource.d")
FENCE_AGENTS = Path("/usr/sbin")
COMMANDS = Path("/usr/bin")
LIBEXEC = Path("/usr/libexec")
SETTINGS = Path("/etc/ocf-aws")
# cts/deps puts the command `aws` here if the distribution has no package of it.
OWN_AWS_CLI = REPOSITORY / ".venv" / "awscli" / "for-nodes"
AWAITED = {signal.SIGCHLD, SHUTDOWN_SIGNAL}
# Starts enabled units: the lab's own one, and those that `systemctl enable` has added. Then a
# machine of a stack runs its user data. `systemctl is-system-running` looks for the file.
BOOT = """
! "$0" is-enabled strongswan >/dev/null || "$0" start strongswan
units="$2 $(ls /etc/systemd/system/multi-user.target.wants 2>/dev/null)"
[ "$units" = " " ] || sleep "$1"
for unit in $units; do
    ! "$0" is-enabled "$unit" >/dev/null || "$0" start "$unit"
done
[ ! -x /run/lab-image/cloud-init ] || /run/lab-image/cloud-init
touch /run/booted
"""
# The host's own systemctl needs systemd, which a node does not have.
SYSTEMCTL = Path(__file__).with_name("systemctl")
HOST_SYSTEMCTL = Path("/usr/bin/systemctl")
# The fence_aws of Debian 12 cannot fence from another region. This script calls it with the missing
# option.
FENCE_AWS = Path(__file__).with_name("fence_aws")
HOST_FENCE_AWS = Path("/usr/sbin/fence_aws")
ORIGINAL_FENCE_AWS = Path("/run/fence_aws")
# Makes strongSwan encrypt in user space, because a kernel may have no IPsec.
STRONGSWAN_CONF = Path(__file__).with_name("strongswan.conf")
# Where the machines of a stack have the programs of their image.
IMAGE = Path("/run/lab-image")
# Runs the host's boothd with a preloaded library; see lab.booth.
BOOTHD = Path(__file__).with_name("boothd")

# Where the node's own directories are mounted. Those on disk survive a reboot of the node. A
# directory that the host does not have is not mounted.
ON_DISK = {
    "etc-apt": "/etc/apt/apt.conf.d",
    "etc-booth": "/etc/booth",
    "etc-corosync": "/etc/corosync",
    "etc-dnf": "/etc/dnf",
    "etc-needrestart": "/etc/needrestart/conf.d",
    "etc-ocf-aws": str(SETTINGS),
    "etc-pacemaker": "/etc/pacemaker",
    "etc-swanctl": "/etc/swanctl",
    "etc-sysctl": "/etc/sysctl.d",
    "etc-systemd-system": "/etc/systemd/system",
    "etc-tmpfiles": "/etc/tmpfiles.d",
    "var-lib-corosync": "/var/lib/corosync",
    "var-lib-pacemaker": "/var/lib/pacemaker",
    "log": "/var/log",
    "root": "/root",
    "srv": "/srv",
    "tmp": "/tmp",
}
DEVICES = ("null", "zero", "full", "random", "urandom", "tty", "ptmx", "pts", "shm")
IN_MEMORY = {"/run": "mode=755", "/dev/shm": "mode=1777"}

# OpenSSL finds authorities here by hash. Mounted before the bundles, which may lie in it.
HASHED_DIRECTORY = Path("/etc/ssl/certs")
# The bundles that programs read: of OpenSSL and curl on Debian, RHEL and SLES, and the copies in
# Python packages that boto3 and the AWS CLI fall back to.
TRUST_STORES = (
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/var/lib/ca-certificates/ca-bundle.pem",
    "/usr/lib/python3/dist-packages/awscli/botocore/cacert.pem",
    "/usr/lib/python3/dist-packages/botocore/cacert.pem",
    "/usr/lib/python3/dist-packages/certifi/cacert.pem",
)

_libc = ctypes.CDLL(None, use_errno=True)


def _check(result: int, what: str) -> None:
    if result != 0:
        number = ctypes.get_errno()
        raise OSError(number, f"{what}: {os.strerror(number)}")


def enter_network(path: Path) -> None:
    with open(path, "rb") as namespace:
        os.setns(namespace, os.CLONE_NEWNET)


def _mount(
    source: str | Path, target: str | Path, kind: str = "", flags: int = 0, data: str = ""
) -> None:
    arguments = [str(value).encode() or None for value in (source, target, kind)]
    _check(
        _libc.mount(*arguments, ctypes.c_ulong(flags), data.encode() or None),
        f"mount {source} on {target}",
    )


class _Source:
    """A file or directory that can still be bind-mounted after its own path is covered by a mount."""

    def __init__(self, path: Path):
        self._fd = os.open(path, os.O_PATH | os.O_CLOEXEC)

    def bind_to(self, target: str | Path) -> None:
        _mount(f"/proc/self/fd/{self._fd}", target, flags=MS_BIND | MS_REC)
        os.close(self._fd)


def _covered(path: Path) -> bool:
    return any(path.is_relative_to(target) for target in (*ON_DISK.values(), *IN_MEMORY))


def _make_dev(watchdog_pipe: Path) -> None:
    """Mount a /dev for the node, so that it has its own /dev/log and never the host's watchdog."""
    devices = {name: _Source(Path("/dev") / name) for name in DEVICES}
    if (tun := Path("/dev/net/tun")).exists():  # for strongSwan
        devices["net/tun"] = _Source(tun)
    if watchdog_pipe.exists():
        devices["watchdog"] = _Source(watchdog_pipe)
    _mount("tmpfs", "/dev", "tmpfs", MS_NOSUID, "mode=755")
    for name, source in devices.items():
        target = Path("/dev") / name
        if name in ("pts", "shm"):
            target.mkdir()
        else:
            target.parent.mkdir(exist_ok=True)
            target.touch()
        source.bind_to(target)
    for name, number in {"fd": "", "stdin": "/0", "stdout": "/1", "stderr": "/2"}.items():
        (Path("/dev") / name).symlink_to(f"/proc/self/fd{number}")


def _on_disk() -> dict[str, str]:
    return {name: target for name, target in ON_DISK.items() if Path(target).is_dir()}


def _make_directories(directory: Path) -> None:
    for name in _on_disk():
        (directory / name).mkdir(exist_ok=True)
    (directory / "tmp").chmod(0o1777)
    (directory / "root").chmod(0o700)


def _mount_volumes(state: State, node: str) -> dict[str, Path]:
    """Mount the volumes of a node among the lab's files; returns the places by kind."""
    places = {kind: state.volume(node, kind) / "mounted" for kind in volume.kinds_of(state, node)}
    for kind, place in places.items():
        place.mkdir(exist_ok=True)
        _mount(volume.attach(state, node, kind), place, "ext4", data=volume.MOUNT_OPTIONS)
    return places


def _show_serials(serials: dict[int, str]) -> None:
    """Show devices, by their numbers, as volumes with these serials."""
    numbers = Path("/sys/dev/block")
    devices = {link.name: link.readlink() for link in numbers.iterdir()}
    _mount("tmpfs", numbers, "tmpfs", MS_NOSUID | MS_NODEV | MS_NOEXEC, "mode=755")
    for number, serial in serials.items():
        device = numbers / f"{os.major(number)}:{os.minor(number)}" / "device"
        device.mkdir(parents=True)
        (device / "serial").write_text(f"{serial}\n")
        devices.pop(device.parent.name, None)
    for name, target in devices.items():
        (numbers / name).symlink_to(target)


def _make_writable(directory: Path) -> None:
    """Give a machine of a stack its own layer over each directory that its set-up changes."""
    for target in stack.WRITABLE:
        layer = directory / "layers" / target.strip("/")
        upper, work = layer / "upper", layer / "work"
        for path in (upper, work):
            path.mkdir(parents=True, exist_ok=True)
        # With an index the kernel refuses a layer until the mount of the last boot is gone.
        options = f"lowerdir={target},upperdir={upper},workdir={work},index=off"
        _mount("overlay", target, "overlay", data=options)


def _combine_agents(directory: Path, agents: str | None) -> Path | None:
    """Mount the host's OCF agents and add the providers `aws` and `ocf-aws`, for this node only."""
    if agents is None or not OCF_AGENTS.is_dir():
        return None
    combined = directory / "resource.d"
    providers = {path.name: path for path in OCF_AGENTS.iterdir()}
    providers |= {"aws": Path(agents), "ocf-aws": Path(agents).with_name("provider")}
    for name, provider in providers.items():
        if name == "aws" or provider.is_dir():
            (combined / name).mkdir(parents=True, exist_ok=True)
            _mount(provider, combined / name, flags=MS_BIND | MS_REC)
    return combined


def _add_shell_programs(directory: Path, agents: str | None) -> None:
    """Show the build's shell programs in /usr/libexec/ocf-aws, for this node only."""
    if agents is None or not (built := Path(agents).with_name("libexec")).is_dir():
        return
    layer, empty = directory / "libexec", directory / "empty"
    for path in (layer / "ocf-aws", empty):
        path.mkdir(parents=True, exist_ok=True)
    _mount("overlay", LIBEXEC, "overlay", data=f"lowerdir={layer}:{LIBEXEC}")
    # With a bind mount, a program that locks its own file would lock it on all nodes.
    _mount("overlay", LIBEXEC / "ocf-aws", "overlay", data=f"lowerdir={built}:{empty}")


def _add_programs(agents: str | None, has_watchdog: bool) -> None:
    """Add the fence agents, ocf-aws, sbd and a missing AWS CLI to the programs of the host, for
    this node only. The build puts its programs into directories beside the resource agents.
    """
    added = {FENCE_AGENTS: [watchdog.PROGRAMS] if has_watchdog else [], COMMANDS: []}
    if OWN_AWS_CLI.is_dir():
        added[FENCE_AGENTS].append(OWN_AWS_CLI)
    for target, name in ((FENCE_AGENTS, "fence"), (COMMANDS, "bin")):
        if agents and (built := Path(agents).with_name(name)).is_dir():
            added[target].append(built)
        if added[target]:
            layers = ":".join(map(str, [*added[target], target]))
            _mount("overlay", target, "overlay", data=f"lowerdir={layers}")


def _own_files(state: State, directory: Path, own_fence_aws: bool) -> dict[Path, _Source]:
    """Return the files that replace the host's: hostname, host names of AWS, certificate
    authorities.
    """
    shown = {Path("/etc") / name: directory / name for name in ("hosts", "hostname")}
    shown[HOST_SYSTEMCTL] = SYSTEMCTL
    if own_fence_aws:
        shown[HOST_FENCE_AWS] = FENCE_AWS
    if state.booth_dir.exists():
        shown[booth.HOST_BOOTHD] = BOOTHD
    shown[Path("/etc/strongswan.conf")] = STRONGSWAN_CONF
    shown[HASHED_DIRECTORY] = state.trust_dir
    shown |= {Path(bundle): state.trust_pem for bundle in TRUST_STORES}
    return {path.resolve(): _Source(own) for path, own in shown.items() if path.exists()}


def _needs_fence_aws(options: dict[str, Any]) -> bool:
    """Return whether the nodes are in several regions and the host's fence_aws cannot fence across
    them.
    """
    regions = {entry["region"] for entry in options["nodes"].values()}
    if len(regions) == 1 or not HOST_FENCE_AWS.exists():
        return False
    return "skip_race_check" not in HOST_FENCE_AWS.read_text()


def _show_resolver(text: str) -> None:
    """Mount a resolv.conf over /etc/resolv.conf, which may be a link into the host's /run."""
    real = Path("/etc/resolv.conf").resolve()
    if _covered(real):
        real.parent.mkdir(parents=True, exist_ok=True)
        real.write_text(text)
    elif real.exists():
        own = Path("/run/resolv.conf")
        own.write_text(text)
        _Source(own).bind_to(real)


def _original(options: dict[str, Any], name: str) -> str:
    """Return the node that a machine is a copy of, or else the machine itself."""
    return options["clients"].get(name, {}).get("copy_of", name)


def _enter(state: State, node: str, options: dict[str, Any]) -> None:
    """Leave the host's namespaces and enter the node's."""
    directory = state.node(node)
    enter_network(netns.path(state.netns(node)))
    os.unshare(os.CLONE_NEWNS | os.CLONE_NEWPID | os.CLONE_NEWIPC | os.CLONE_NEWUTS)
    _mount("none", "/", flags=MS_REC | MS_SLAVE)

    if "stack" in options:
        _make_writable(directory)
    # The mount point of the node's settings stays on the host as an empty directory.
    SETTINGS.mkdir(exist_ok=True)
    volumes = _mount_volumes(state, node)
    disk = volumes.get(volume.ROOT, directory)
    _make_directories(disk)
    serials = {
        place.stat().st_dev: volume_ids.serial(state, node, kind)
        for kind, place in (volumes | {volume.ROOT: disk}).items()
    }
    has_watchdog = state.watchdog(node).exists()
    _add_programs(options["agents"], has_watchdog)
    _add_shell_programs(directory, options["agents"])
    combined = _combine_agents(directory, options["agents"])
    agents_source = _Source(combined) if combined else None
    own_directories = {target: _Source(disk / name) for name, target in _on_disk().items()}
    fence_aws = _Source(HOST_FENCE_AWS) if _needs_fence_aws(options) else None
    own_files = _own_files(state, directory, own_fence_aws=fence_aws is not None)
    resolver = (directory / "resolv.conf").read_text()
    # The lab's code and interpreter may lie below a directory that gets covered by a mount.
    code = {path.resolve() for path in (REPOSITORY, Path(sys.prefix), Path(sys.base_prefix))}
    kept = {path: _Source(path) for path in sorted(code) if _covered(path)}
    if state.booth_dir.exists():
        kept[booth.SHOWN_AT] = _Source(state.booth_dir)
    if "stack" in options:
        kept[IMAGE] = _Source(stack.IMAGE)
        own_files[COMMANDS / "apt-get"] = _Source(stack.IMAGE / "apt-get")
    if state.clock(node).exists():
        kept[clock.SHOWN_AT] = _Source(state.clock(node))
    if has_watchdog:
        kept[watchdog.SHOWN_AT] = _Source(state.watchdog(node))
        own_directories["/etc/default"] = _Source(disk / watchdog.DEFAULTS)

    if options.get("syslog"):
        _make_dev(state.watchdog(node) / watchdog.PIPE)
    for target, source in own_directories.items():
        source.bind_to(target)
    if volume.DATA in volumes:
        _Source(volumes[volume.DATA]).bind_to(ON_DISK["srv"])
    # A node that unmounts /srv must not have its data volume mounted a second time.
    for place in volumes.values():
        _check(_libc.umount2(bytes(place), MNT_DETACH), f"unmount {place}")
    for target, mode in IN_MEMORY.items():
        _mount("tmpfs", target, "tmpfs", MS_NOSUID | MS_NODEV, mode)
    for path, source in kept.items():
        path.mkdir(parents=True, exist_ok=True)
        source.bind_to(path)
    if fence_aws:
        # The mount over fence_aws hides the original, which needs another path first.
        ORIGINAL_FENCE_AWS.touch()
        fence_aws.bind_to(ORIGINAL_FENCE_AWS)
    for file, source in own_files.items():
        source.bind_to(file)
    _show_resolver(resolver)
    if agents_source:
        agents_source.bind_to(OCF_AGENTS)
    _mount("sysfs", "/sys", "sysfs", MS_NOSUID | MS_NODEV | MS_NOEXEC)
    _show_serials(serials)
    name = host_name(_original(options, node)).encode()
    _check(_libc.sethostname(name, len(name)), "sethostname")


def _prepare_run() -> None:
    """Create the directories that systemd-tmpfiles creates on a real machine."""
    for name, mode in (("/run/lock", 0o1777), ("/run/resource-agents", 0o1755)):
        Path(name).mkdir()
        Path(name).chmod(mode)
    if own := sorted(Path(ON_DISK["etc-tmpfiles"]).glob("*.conf")):
        subprocess.run(["systemd-tmpfiles", "--create", *own], check=True)


def _unit(options: dict[str, Any], name: str) -> str | None:
    """Return the unit file that starts a machine's services at boot."""
    if "stack" in options:
        return None
    if options["cluster"] and name in options["nodes"]:
        return "pacemaker"
    if options["cluster"] and name == options["quorum_device"]:
        return "corosync-qnetd"
    return None


def _protect_host() -> None:
    """Keep a node that resets itself from resetting the host."""
    files = set(watchdog.HOST_FILES)
    if watchdog.SHOWN_AT.exists():
        files.update((watchdog.SHOWN_AT / watchdog.HOST_FILES_LIST).read_text().split())
        for name, number in watchdog.DROPPED_CAPABILITIES.items():
            _check(_libc.prctl(PR_CAPBSET_DROP, number, 0, 0, 0), f"drop the capability {name}")
    for file in filter(os.path.exists, files):
        _mount("/dev/null", file, flags=MS_BIND)


def _be_init(unit: str | None, boot_s: str, environment: dict[str, str], has_syslog: bool) -> None:
    """Boot, then collect dead children until the machine is shut down."""
    _mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC)
    _protect_host()
    _prepare_run()
    # Signals stay pending while they are blocked, so sigwait() misses none.
    signal.pthread_sigmask(signal.SIG_BLOCK, AWAITED)
    if has_syslog:
        syslog.serve()
    print("ready", flush=True)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    boot = ["sh", "-c", BOOT, str(SYSTEMCTL), boot_s, unit or ""]
    subprocess.Popen(boot, env=environment, start_new_session=True)
    shutdown: subprocess.Popen[bytes] | None = None
    while shutdown is None or shutdown.poll() is None:
        if signal.sigwait(AWAITED) == SHUTDOWN_SIGNAL and shutdown is None:
            # This stops Pacemaker first and waits until its resources have stopped.
            stop = [str(SYSTEMCTL), "stop", "corosync"]
            shutdown = subprocess.Popen(stop, env=environment, start_new_session=True)
        _collect_children(shutdown)
    # The end of process 1 ends all other processes of the node.


def _collect_children(shutdown: subprocess.Popen[bytes] | None) -> None:
    """Collect dead children, except the shutdown command, which its Popen object collects."""
    with contextlib.suppress(ChildProcessError):
        while dead := os.waitid(os.P_ALL, 0, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            if shutdown is not None and dead.si_pid == shutdown.pid:
                shutdown.wait()
            else:
                os.waitpid(dead.si_pid, 0)


def main() -> None:
    """Print the pid of the node's process 1, which continues after it has read a line.

    Process 1 then prints "ready".
    """
    state, node, boot_s = State(sys.argv[1]), sys.argv[2], sys.argv[3]
    options = json.loads(state.lab_json.read_text())
    _enter(state, node, options)
    pid = os.fork()
    if pid == 0:
        # Wait until the parent has recorded the pid, so that every running node can be ended.
        if not sys.stdin.readline():
            os._exit(1)
        environment = CLEAN_ENV | clock.environment(state, node)
        _be_init(
            _unit(options, _original(options, node)),
            boot_s,
            environment,
            bool(options.get("syslog")),
        )
    print(pid, flush=True)


if __name__ == "__main__":
    main()
