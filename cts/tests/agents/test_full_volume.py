# SPDX-License-Identifier: GPL-2.0-or-later
"""The agent of the volume check, on volumes that are full and on volumes that are broken."""

import xml.etree.ElementTree as ET

import pytest
from harness import ready_configurations
from harness.lab_names import lab_name
from harness.ocf import FAILED, NOT_RUNNING, OK
from harness.volumes import needs_volumes
from lab.handle import Lab

pytestmark = needs_volumes

MAKE = """
mkdir -p /srv/volume
truncate -s 8M /run/image
mkfs.ext4 -qF -m 0 -N 32 /run/image
mount -o loop /run/image /srv/volume
"""
FULL = {
    "blocks": "for size in 64k 1k; do dd if=/dev/zero of=$size bs=$size conv=fsync || sync -f .; done",
    "inodes": "for i in $(seq 100); do touch $i || break; done",
}
BROKEN = {
    "read-only": "mount -o remount,ro /srv/volume",
    # EXT4_IOC_SHUTDOWN: all further I/O fails, as after an error in the journal.
    "shut-down": "python3 -c \"import fcntl, os; fcntl.ioctl(os.open('.', 0), 0x8004587d, bytes(4))\"",
}


@pytest.fixture(scope="module")
def node(agents):
    with Lab.running(lab_name("fullvolume"), nodes=1, with_cluster=False, agents=agents) as lab:
        yield lab


@pytest.fixture
def check(node):
    """Return a function that runs an action of the agent of the recorded configurations."""
    (provider,) = {
        primitive.get("provider")
        for file in ready_configurations.files("postgresql-*.xml")
        for primitive in ET.parse(file).iterfind(".//primitive[@id='volume']")
    }
    parameters = (
        "device=/srv/volume directory=/run/check fstype=none options=bind force_unmount=safe"
    )
    variables = [f"OCF_RESKEY_{one}" for one in parameters.split()]
    variables += ["OCF_ROOT=/usr/lib/ocf", "OCF_RESOURCE_INSTANCE=volume", "OCF_CHECK_LEVEL=20"]
    agent = f"/usr/lib/ocf/resource.d/{provider}/Filesystem"

    def run(action):
        return node.exec("n1", "env", *variables, agent, action, check=False).returncode

    node.exec("n1", "sh", "-ec", MAKE)
    assert (run("monitor"), run("start")) == (NOT_RUNNING, OK)
    yield run
    stopped = run("stop")
    node.exec("n1", "umount", "/srv/volume")
    assert stopped == OK


@pytest.mark.parametrize("lacking", FULL)
def test_full_volume_passes_until_it_breaks(node, check, lacking):
    node.exec("n1", "sh", "-ec", f"cd /srv/volume; {FULL[lacking]}; ! mkdir more")
    assert check("monitor") == OK
    node.exec("n1", "sh", "-ec", f"cd /srv/volume; {BROKEN['shut-down']}")
    assert check("monitor") == FAILED


@pytest.mark.parametrize("fault", BROKEN)
def test_broken_volume_fails(node, check, fault):
    assert check("monitor") == OK
    node.exec("n1", "sh", "-ec", f"cd /srv/volume; {BROKEN[fault]}")
    assert check("monitor") == FAILED
