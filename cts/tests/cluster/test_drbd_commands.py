# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands for a replicated disk, on machines. The cluster has only the disk, and cannot fence.

The tests follow each other on one cluster.
"""

import xml.etree.ElementTree as ET

import pytest
from harness import setup, status, verbs
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, run
from harness.manual import commands
from harness.replicated_disk import no_replication
from harness.setup import HOME, Drawn, Operator, formed
from lab.state import until
from lab.topology import REGION, SCENARIOS

pytestmark = [pytest.mark.long, pytest.mark.machines]

DRAWN = Drawn("db", "192.168.7.7", ["n1", "n2"], [11, 12])
OPTIONS = f"""--service=nginx --dns-name=db.corp.example --disk=n1=/dev/nvme1n1,n2=/dev/nvme1n1
    --regions=n1={REGION},n2=ap-northeast-3 --instances=n1=i-0a1b,n2=i-0c2d --clients=10.0.0.0/8""".split()
RESOURCES = ("db", "db-drbd-clone", "db-drbd", "db-filesystem", "fence-tokyo")


def only_the_disk(text):
    cib = ET.fromstring(text)
    for parent in cib.iter():
        for child in list(parent):
            is_resource = child.tag in ("primitive", "clone")
            if child.get("id" if is_resource else "rsc", "db") not in RESOURCES:
                parent.remove(child)
    # Pacemaker starts nothing without a fence device.
    (device,) = cib.iterfind(".//primitive[@class='stonith']/meta_attributes")
    ET.SubElement(device, "nvpair", id="no-fencing", name="target-role", value="Stopped")
    for op in cib.iter("op"):
        op.set("timeout", f"{SETTLE_S}s")
        op.set("interval", f"{4 * int(op.get('interval').removesuffix('s'))}s")
    return ET.tostring(cib, encoding="unicode")


@pytest.fixture(scope="module")
def disk():
    with formed(lab_name("disk"), SCENARIOS["three-zones"](2), DRAWN, machines=True) as lab:
        Operator(lab).write_files("db", *OPTIONS)
        run(lab, f"cp {HOME}/db/drbd-8.4.conf {HOME}/synchronous.conf")
        Operator(lab).write_files("db", *OPTIONS, "--asynchronous")
        file = f"{HOME}/db/cluster.xml"
        text = only_the_disk(lab.exec("n1", "cat", file).stdout)
        lab.exec("n1", "sh", "-c", 'printf %s "$1" >"$0"', file, text)
        run(lab, f"sh {HOME}/db/node.sh")
        run(lab, f"sh {HOME}/db/cluster.sh xml", "n1")
        run(lab, "drbdsetup show db | grep -q cram-hmac-alg; sync")
        yield lab


def mirror(lab, node, command, code=0):
    argv = verbs.agreed(f"ocf-aws {command} db").split()
    if command == "watch":
        argv = ["/usr/libexec/ocf-aws/mirror", "db", command]
    done = lab.exec(node, *argv, check=False, timeout_s=SETTLE_S)
    assert done.returncode == code, done.stderr
    return done.stdout + done.stderr


def append(lab, node, word):
    """Write a word to the disk, and return all words."""
    script = f"mountpoint -q /srv/db; echo {word} >>/srv/db/words; sync; cat /srv/db/words"
    return lab.exec(node, "sh", "-ec", script).stdout.split()


def wait_disks(lab, node, state="UpToDate/UpToDate"):
    ask = ["drbdadm", "dstate", "db"]
    until(lambda: state in lab.exec(node, *ask).stdout, SETTLE_S, state, 3)


def test_forced_takeover_and_the_way_back_from_a_snapshot(disk):
    snapshot = disk.snapshot("n1")
    append(disk, "n1", "replicated")
    wait_disks(disk, "n1")
    assert mirror(disk, "n2", "watch").startswith("following 1")
    with no_replication(disk, "n2"):
        wait_disks(disk, "n2", "DUnknown")
        assert "n1 is active" in mirror(disk, "n2", "take-over --force", code=1)
        append(disk, "n1", "lost")
        disk.cut("n1", "n2")
        disk.restore("n1", snapshot)
    until(lambda: "cut-off" in mirror(disk, "n2", "watch"), SETTLE_S, "the loss of n1", 3)
    assert "giving up what n1 has written after" in mirror(disk, "n2", "take-over --force")
    assert append(disk, "n2", "forced") == ["replicated", "forced"]
    disk.heal()
    setup.wait_formed(disk)
    run(disk, "crm_resource --wait", "n2")
    assert "n2 is active" in mirror(disk, "n1", "take-over --force", code=1)
    mirror(disk, "n1", "discard")
    wait_disks(disk, "n2")


def test_planned_move(disk):
    written = append(disk, "n2", "before")
    mirror(disk, "n2", "release")
    mirror(disk, "n1", "take-over")
    assert append(disk, "n1", "after") == [*written, "after"]


def test_disconnected_standby_rejoins(disk):
    assert "has the active disk" in mirror(disk, "n1", "rejoin", code=1)
    run(disk, "drbdadm disconnect db", "n2")
    append(disk, "n1", "alone")
    assert "replicates from n1" in mirror(disk, "n2", "rejoin")
    wait_disks(disk, "n1")


def test_split_brain_is_left_to_the_steps_of_the_manual(disk):
    """The next test finds the words of n1 on n2, and not this stray one."""
    run(disk, "crm_attribute --name maintenance-mode --update true; crm_resource --wait", "n2")
    run(disk, "drbdadm disconnect db; drbdadm primary --force db", "n2")
    run(disk, "mount $(drbdadm sh-dev db) /srv/db", "n2")
    append(disk, "n2", "stray")
    run(disk, "umount /srv/db; drbdadm secondary db", "n2")
    written = append(disk, "n1", "kept")
    run(disk, "crm_attribute --name maintenance-mode --delete", "n2")
    assert "DRBD does not connect" in mirror(disk, "n2", "rejoin", code=verbs.INCOMPLETE)
    run(disk, "dmesg | grep -q 'Split-Brain detected'", "n2")

    discard, connect = commands("docs/set-up/drbd.md", "Split brain")
    run(disk, discard)
    if "StandAlone" in disk.exec("n1", "drbdadm", "cstate", "db").stdout:
        run(disk, connect)
    wait_disks(disk, "n1")
    assert append(disk, "n1", "healed") == [*written, "healed"]


def test_one_command_chooses_among_two_restored_synchronous_disks(disk):
    written = append(disk, "n1", "saved")
    run(disk, "crm_attribute --name maintenance-mode --update true", "n1")
    for path in ("@id='db-only-confirmed' or @id='db-keeps-writes'", "@name='db-mirror'"):
        disk.exec("n1", "cibadmin", "--delete-all", "--force", "--xpath", f"//*[{path}]")
    run(disk, f"cp {HOME}/synchronous.conf /etc/drbd.d/db.res; sync")
    for node in DRAWN.node_names:
        disk.kill(node)
    for node in DRAWN.node_names:
        disk.restore(node, disk.snapshot(node))
    setup.wait_formed(disk)
    run(disk, "crm_attribute --name maintenance-mode --delete", "n1")
    remedy = status.wait_for(disk, "n2", "disk-restored").finding("disk-restored")["command"]
    assert "only data" in mirror(disk, "n1", "discard", code=1)
    mirror(disk, "n2", "resume --force")
    assert append(disk, "n2", "chosen") == [*written, "chosen"]
    run(disk, verbs.agreed(remedy), "n1")
    wait_disks(disk, "n2")
