# SPDX-License-Identifier: GPL-2.0-or-later
"""Gives the nodes of a lab what `crm cluster` needs: ssh between them as root, and csync2.

The crmsh of Debian 12 cannot add a node to a cluster, so the nodes get another one.
"""

from functools import partial
from pathlib import Path

from lab.handle import Lab
from lab.state import REPOSITORY, LabError, until

CSYNC2 = REPOSITORY / ".venv" / "csync2" / "csync2"
START_TIMEOUT_S = 60
# crmsh changes users and passwords, and the nodes share those of the host. So each node first gets
# its own layer over the directories in which crmsh writes. Its own mounts there stay visible.
_LAYERS = """
for directory in /etc /var/lib /usr/sbin; do
    layer=/srv/layers$directory
    mkdir -p $layer/upper $layer/work /run/layers$directory
    options=lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work,index=off
    mount -t overlay -o $options overlay /run/layers$directory
    for own in $(findmnt -rno TARGET | grep "^$directory/"); do
        mount --bind $own /run/layers$own
    done
    mount --rbind /run/layers$directory $directory
done
"""
# Debian's crmsh needs two things that Debian lacks: a home to which hacluster may write, and csync2's
# files in /etc/csync2. The nodes have no DMI tables for it to read, and the disks that it would
# probe are the host's.
_FIRST_BOOT = """
if [ ! -e /etc/host-key ]; then
    install "$1" /usr/sbin/csync2
    cp "$2"/etc/crm/* /etc/crm
    mkdir -p /var/lib/csync2 /etc/csync2
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=csync2 \\
        -keyout /etc/csync2_ssl_key.pem -out /etc/csync2_ssl_cert.pem
    ln -s /etc/csync2.cfg /etc/csync2/csync2.cfg
    ln -s /etc/csync2.key_hagroup /etc/csync2/key_hagroup
    chown hacluster ~hacluster
    echo 'echo Amazon EC2' | install /dev/stdin /usr/sbin/dmidecode
    ln -sf /bin/true /usr/sbin/partprobe
    ssh-keygen -q -t rsa -N '' -f /root/.ssh/id_rsa
    dropbearkey -t ed25519 -f /etc/host-key
fi
"""
# crmsh expects /bin/sh to be bash, as on SLES.
_CRMSH = """
mount --bind /bin/bash /bin/sh
for path in /usr/sbin/crm /usr/share/crmsh /usr/lib/python3/dist-packages/crmsh; do
    mount --bind "$2$path" $path
done
"""
# The lab's systemctl does not know the two servers, which run from the start.
_SERVERS = """
cp /usr/bin/systemctl /run/lab-systemctl
printf '%s\\n' '#!/bin/sh' 'case $* in *ssh.service | *csync2.socket) exit 0 ;; esac' \\
    'exec /run/lab-systemctl "$@"' | install /dev/stdin /run/systemctl
mount --bind /run/systemctl /usr/bin/systemctl
exec </dev/null >>/var/log/servers.log 2>&1
setsid -f dropbear -F -E -s -r /etc/host-key -P /run/dropbear.pid
setsid -f csync2 -ii
"""


def start(lab: Lab, package: Path, *names: str) -> None:
    """Prepare nodes that have booted, with an unpacked package of crmsh. Root can then log in from
    each to each.
    """
    if not CSYNC2.exists():
        raise LabError(f"{CSYNC2} is missing; run 'make deps'")
    for name in names:
        if not _listens(lab, name):
            script = _LAYERS + _FIRST_BOOT + _CRMSH + _SERVERS
            lab.exec(name, "sh", "-ec", script, "sh", str(CSYNC2), str(package))
    keys = "".join(lab.exec(name, "cat", "/root/.ssh/id_rsa.pub").stdout for name in names)
    for name in names:
        lab.exec(name, "sh", "-c", 'printf %s "$1" >>/root/.ssh/authorized_keys', "sh", keys)
        until(partial(_listens, lab, name), START_TIMEOUT_S, f"ssh and csync2 on {name}", 0.2)


def _listens(lab: Lab, name: str) -> bool:
    listening = lab.exec(name, "ss", "-Hltn").stdout
    return ":22 " in listening and ":30865 " in listening
