# SPDX-License-Identifier: GPL-2.0-or-later
"""The disks of a machine, and the files that it gets at its first boot."""

import io
import tarfile
from pathlib import Path

from lab import netns
from lab.machines import guest
from lab.state import State

DATA_BYTES = 256 << 20

# lab-seed.service of the image runs this after it has unpacked the files.
_FIRST_BOOT = """set -e
cat /usr/local/share/ca-certificates/lab.crt >>/etc/ssl/certs/ca-certificates.crt
ln -s /usr/local/share/ca-certificates/lab.crt /etc/ssl/certs/{subject_hash}.0
chown -R hacluster:haclient /var/lib/pacemaker/cib
touch /etc/lab-seeded
sync
"""


def prepare(state: State, name: str, image: Path, package: Path) -> None:
    """Make a member a machine. It gets the files that the lab has written for it by now."""
    if not guest.key(state).exists():
        netns.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(guest.key(state))])
    own, files = state.node(name), guest.directory(state, name)
    files.mkdir()
    (files / guest.IMAGE).symlink_to(image)
    with open(files / guest.DATA, "wb") as data:
        data.truncate(DATA_BYTES)
    # The users of the machine have other numbers than those of this host.
    (own / "log" / "pacemaker").chmod(0o777)
    subject_hash = netns.run(
        ["openssl", "x509", "-noout", "-subject_hash", "-in", str(state.ca_pem)]
    )
    hosts = (own / "hosts").read_text().splitlines(keepends=True)
    contents = {
        "etc/lab-first-boot": _FIRST_BOOT.format(subject_hash=subject_hash.strip()).encode(),
        "etc/hosts": "".join(line for line in hosts if ":" not in line).encode(),
        "etc/hostname": (own / "hostname").read_bytes(),
        "root/.ssh/authorized_keys": Path(f"{guest.key(state)}.pub").read_bytes(),
        "usr/local/share/ca-certificates/lab.crt": state.ca_pem.read_bytes(),
        guest.PACKAGE.lstrip("/"): package.read_bytes(),
    }
    for source, target in (
        ("etc-corosync", "etc/corosync"),
        ("var-lib-pacemaker", "var/lib/pacemaker"),
    ):
        for file in filter(Path.is_file, (own / source).rglob("*")):
            contents[f"{target}/{file.relative_to(own / source)}"] = file.read_bytes()
    with tarfile.open(files / guest.SEED, "w") as archive:
        for path, content in contents.items():
            entry = tarfile.TarInfo(path)
            entry.size, entry.mtime = len(content), int(state.lab_json.stat().st_mtime)
            archive.addfile(entry, io.BytesIO(content))
