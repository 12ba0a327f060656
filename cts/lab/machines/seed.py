# SPDX-License-Identifier: GPL-2.0-or-later
"""The disks of a machine, and the files that it gets at its first boot."""

import io
import tarfile
from pathlib import Path

from lab import netns, volume, volume_ids
from lab.machines import guest
from lab.state import State
from lab.topology import Topology

DATA_BYTES = 256 << 20

# lab-seed.service of the image runs this after it has unpacked the files.
_FIRST_BOOT = """set -e
cat /usr/local/share/ca-certificates/lab.crt >>/etc/ssl/certs/ca-certificates.crt
ln -s /usr/local/share/ca-certificates/lab.crt /etc/ssl/certs/{subject_hash}.0
[ ! -d /var/lib/pacemaker/cib ] || chown -R hacluster:haclient /var/lib/pacemaker/cib
ln -s ../lab-volumes.service /etc/systemd/system/sysinit.target.wants
sh /etc/lab-volumes
touch /etc/lab-seeded
sync
"""
# The disks get the serials of the kernel's command line, and the second one the names that Linux and udev
# give to the second volume of an instance.
_VOLUMES = """set -e
for disk in ubda ubdb; do
    serial=$(grep -o "lab.$disk=[^ ]*" /proc/cmdline)
    serial=${serial#*=} device=$(realpath /sys/block/$disk/device) shown=/run/lab-$disk
    mkdir -p $shown/block
    echo $serial >$shown/serial
    mount --bind --make-private $device/block $shown/block
    mount --rbind $shown $device
done
mkdir -p /run/udev/rules.d
printf 'KERNEL=="ubdb", SYMLINK+="nvme1n1 disk/by-id/nvme-Amazon_Elastic_Block_Store_%s"\\n' $serial \\
    >/run/udev/rules.d/70-lab.rules
"""
_VOLUMES_UNIT = """[Unit]
DefaultDependencies=no
ConditionPathExists=!/run/lab-ubda
Before=sysinit.target systemd-udevd.service

[Service]
Type=oneshot
ExecStart=sh /etc/lab-volumes
"""


def volume_id(name: str) -> str:
    """Return the id of the empty volume of a machine."""
    return volume_ids.first(name, volume.DATA)


def prepare_node(state: State, name: str, disk: Path, packages: list[Path]) -> None:
    """Make a member a machine. It gets the files that the lab has written for it by now."""
    own = state.node(name)
    hosts = (own / "hosts").read_text().splitlines(keepends=True)
    contents = {
        "etc/hosts": "".join(line for line in hosts if ":" not in line).encode(),
        "etc/hostname": (own / "hostname").read_bytes(),
        **{f"{guest.PACKAGES[1:]}/{n}.deb": each.read_bytes() for n, each in enumerate(packages)},
    }
    for source, target in (
        ("etc-corosync", "etc/corosync"),
        ("var-lib-pacemaker", "var/lib/pacemaker"),
    ):
        for file in filter(Path.is_file, (own / source).rglob("*")):
            contents[f"{target}/{file.relative_to(own / source)}"] = file.read_bytes()
    _prepare(state, name, disk, contents)


def prepare_instance(state: State, topology: Topology, name: str, disk: Path) -> None:
    """Make an instance of a stack a machine. It knows only the endpoints of AWS."""
    hosts = {"localhost": "127.0.0.1"} | topology.endpoints
    lines = "".join(f"{address} {host}\n" for host, address in hosts.items())
    _prepare(state, name, disk, {"etc/hosts": lines.encode()})


def _prepare(state: State, name: str, disk: Path, contents: dict[str, bytes]) -> None:
    if not guest.key(state).exists():
        netns.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(guest.key(state))])
    files = guest.directory(state, name)
    files.mkdir()
    (files / guest.IMAGE).symlink_to(disk)
    with open(files / guest.DATA, "wb") as data:
        data.truncate(DATA_BYTES)
    # The users of the machine have other numbers than those of this host.
    (state.node(name) / "log" / "pacemaker").chmod(0o777)
    subject_hash = netns.run(
        ["openssl", "x509", "-noout", "-subject_hash", "-in", str(state.ca_pem)]
    )
    common = {
        "etc/lab-volumes": _VOLUMES.encode(),
        "etc/systemd/system/lab-volumes.service": _VOLUMES_UNIT.encode(),
        "etc/lab-first-boot": _FIRST_BOOT.format(subject_hash=subject_hash.strip()).encode(),
        "root/.ssh/authorized_keys": Path(f"{guest.key(state)}.pub").read_bytes(),
        "usr/local/share/ca-certificates/lab.crt": state.ca_pem.read_bytes(),
    }
    with tarfile.open(files / guest.SEED, "w") as archive:
        for path, content in (common | contents).items():
            entry = tarfile.TarInfo(path)
            entry.size, entry.mtime = len(content), int(state.lab_json.stat().st_mtime)
            archive.addfile(entry, io.BytesIO(content))
