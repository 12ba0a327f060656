# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs pcsd on the machines of a lab. pcs needs it to create a cluster and to reach other nodes."""

import subprocess
from functools import partial

from lab.handle import Lab
from lab.state import until

PASSWORD = "of-the-lab-only"
START_TIMEOUT_S = 60
# The machines share the host's /var/lib/pcsd and /etc/shadow, so each gets its own copy of what pcsd
# writes, and its own password of the user hacluster.
_START = """
mkdir -p /srv/pcsd/lib
mountpoint -q /var/lib/pcsd || mount --bind /srv/pcsd/lib /var/lib/pcsd
if ! mountpoint -q /etc/shadow; then
    install -g shadow -m 640 /dev/null /srv/pcsd/shadow
    sed "s|^hacluster:[^:]*|hacluster:$1|" /etc/shadow >/srv/pcsd/shadow
    mount --bind /srv/pcsd/shadow /etc/shadow
fi
set -a
. /etc/default/pcsd
for program in /usr/share/pcsd/pcsd /usr/sbin/pcsd; do
    setsid "$program" </dev/null >>/var/log/pcsd.log 2>&1 &
done
"""


def start(lab: Lab, *names: str) -> None:
    """Start pcsd on machines where it is not running, as systemd does at boot."""
    encrypt = ["openssl", "passwd", "-6", PASSWORD]
    password = subprocess.run(encrypt, check=True, capture_output=True, text=True).stdout.strip()
    for name in names:
        if not _answers(lab, name):
            lab.exec(name, "sh", "-ec", _START, "sh", password)
    for name in names:
        until(partial(_answers, lab, name), START_TIMEOUT_S, f"pcsd on {name} to answer", 0.2)


def authenticate(lab: Lab, where: str, *names: str) -> None:
    """Let pcs on one machine reach others."""
    lab.exec(where, "pcs", "host", "auth", "-u", "hacluster", "-p", PASSWORD, *names)


def _answers(lab: Lab, name: str) -> bool:
    asked = ["curl", "-sk", "-o", "/dev/null", "https://localhost:2224/"]
    return lab.exec(name, *asked, check=False).returncode == 0
