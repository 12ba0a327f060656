# SPDX-License-Identifier: GPL-2.0-or-later
"""node.sh and cluster.sh with a replicated disk: refusals, plans, imports and the removal.

The cluster, the volume, its file system and drbdadm's parser are real. Namespaces lack DRBD's module, so the disk
is the partition of the first node, and the second node is in standby mode. test_setup_machines.py has the real one.
"""

import re
import subprocess

import pytest
from harness import release, sap, setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from lab.topology import VIP

pytestmark = pytest.mark.long

OWN = "--service scripts --start 'touch /run/up' --stop 'rm -f /run/up' --check 'test -e /run/up'"
IMPORT = f"{OWN} --import /srv/link"
TOOLS = {
    "modprobe": "",
    "exportfs": "",
    "lsblk": "partx --noheadings --output NAME /dev/xvdf",
    # parted calls it too, after each of its steps. A partition that is added again may get another number.
    "udevadm": """set -e; mkdir -p /dev/disk/by-partlabel; cd /dev/disk/by-partlabel; rm -f shop-* /dev/drbd0
        p=/sys/class/block/$(readlink /dev/xvdf)p
        [ ! -e ${p}1 ] || mknod shop-check b $(tr : ' ' <${p}1/dev)
        [ ! -e ${p}2 ] || { mknod shop-drbd b $(tr : ' ' <${p}2/dev); cp -a shop-drbd /dev/drbd0; }""",
    "drbdadm": """case $1 in
        sh-resources | dump) exec /usr/sbin/drbdadm "$@" ;;
        up | secondary) echo Secondary >/run/role ;;
        primary) echo Primary >/run/role ;;
        down) rm /run/role ;;
        role) cat /run/role ;;
        dstate) echo UpToDate/UpToDate ;;
        esac""",
    "agent": '[ "$1" = notify ] || exec /usr/lib/ocf/resource.d/pacemaker/Stateful "$@"',
}
RESET = """
[ ! -e shop/cluster.sh ] || sh shop/cluster.sh --remove
crm_attribute --name shop-setup-left-data --delete
! mountpoint -q /srv/shop || umount /srv/shop
rm -rf shop /srv/* /etc/drbd.d/* /etc/ocf-aws/* /dev/disk /dev/drbd0 /run/role
echo 'global { usage-count no; }' >/etc/drbd.d/global_common.conf
partx --delete --nr 1:2 /dev/xvdf
blkdiscard --force --zeroout /dev/xvdf
mkdir /srv/old; echo 10 >/srv/old/orders; ln -s old /srv/link
"""
# The volume's cache does not show writes to its partitions. Mounted file systems and their monitor write by
# themselves, so then only the first MiB is compared, which has the partition table.
STATE = """find /etc/drbd.d /etc/ocf-aws /etc/sysctl.d /srv -xdev -printf '%p %C@\\n'
    part=; ! grep -Eq '^/dev/(drbd0|disk/by-partlabel/shop-)' /proc/mounts || part=count=1
    bash -o pipefail -c "dd if=/dev/xvdf iflag=direct bs=1M $part status=none | cksum"
    grep /srv /proc/mounts; cibadmin --query --scope configuration; cat /run/role 2>&1 || true"""
OTHER_DISK = """echo 'resource r0 {{ device minor {}; disk /dev/xvdh; meta-disk internal;
    on n1 {{ address 10.0.2.10:{}; }} on n2 {{ address 10.0.4.10:7000; }} }}' >/etc/drbd.d/r0.res"""


class Node:
    def __init__(self, lab):
        self.lab = lab

    def sh(self, script, code=0):
        text = f"cd /root; PATH=/run/tools:$PATH; exec 2>&1\n{script}"
        done = self.lab.exec("n1", "sh", "-ec", text, check=False, timeout_s=setup.SCRIPT_S)
        assert done.returncode == code, done.stdout
        return done.stdout

    def tool(self, name, commands):
        self.sh(f"install -D /dev/stdin /run/tools/{name} <<'E'\n#!/bin/sh\n{commands}\nE")

    def setup(self, options, program="ocf-aws"):
        self.sh(
            f"{program} setup --name shop --ip {VIP} --disk n1=/dev/xvdf,n2=/dev/xvdf {options}"
        )

    def without_change(self, script, code=0):
        before = self.sh(STATE)
        said = self.sh(f"sh shop/{script}", code)
        assert self.sh(STATE) == before
        return said

    def abandon(self, program, pattern="*"):
        """Run both scripts, of which cluster.sh fails when it calls a program."""
        self.sh("sh shop/node.sh")
        self.tool(program, f'case $* in {pattern}) exit 1 ;; esac; exec /bin/{program} "$@"')
        try:
            self.sh("sh shop/cluster.sh xml", code=1)
        finally:
            self.sh(f"rm /run/tools/{program}")
        assert self.sh("cat /run/role; ls -A /srv/shop") == "Secondary\n"


@pytest.fixture(scope="module")
def first(agents, tmp_path_factory):
    image = tmp_path_factory.mktemp("disk") / "volume"
    subprocess.run(["truncate", "--size=160M", image], check=True)
    attach = ["losetup", "--find", "--show", "--partscan", image]
    loop = subprocess.check_output(attach, text=True).strip()
    try:
        # Only with syslog has each node a /dev of its own.
        with logged_lab(lab_name("disksh"), agents=agents, with_cluster=False, syslog=True) as lab:
            setup.form_all(lab)
            setup.wait_formed(lab)
            node, name = Node(lab), loop.removeprefix("/dev/")
            # A node shares /var/lib with the host.
            node.sh(f"mkdir records; {sap.STAND_INS}/add-directory /var/lib/ocf-aws $PWD/records")
            for tool, commands in TOOLS.items():
                node.tool(tool, commands)
            node.sh(f"""mknod {loop} b $(tr : ' ' </sys/class/block/{name}/dev); ln -s {name} /dev/xvdf
                mount -t tmpfs tmpfs /etc/drbd.d; crm_standby --node n2 --update on
                mount --bind /run/tools/agent /usr/lib/ocf/resource.d/linbit/drbd""")
            yield node
    finally:
        subprocess.run(["losetup", "--detach", loop], check=True)


@pytest.fixture
def node(first):
    first.sh(RESET)
    return first


def plan(said):
    return re.findall(r"^[-+~] .*", said, re.MULTILINE)


@pytest.mark.parametrize(
    ("cause", "message"),
    [
        (
            "mkdir /srv/shop; mount -t tmpfs tmpfs /srv/shop",
            "another volume is mounted on /srv/shop",
        ),
        (OTHER_DISK.format(0, 7790), "--drbd-minor 2"),
        (OTHER_DISK.format(5, 7789), "--drbd-minor 1"),
        (OTHER_DISK.format(5, 7000).replace("resource r0", "resource shop"), "another --name"),
        ("mkfs.ext4 -q /dev/xvdf", "has data (ext4)"),
        ("rm /srv/link", "has no directory /srv/link"),
        ("rm /srv/old/orders", "/srv/link is empty"),
        ("fallocate --length 120M /srv/old/large", "enlarge the volumes"),
    ],
    ids=["mount", "minor", "port", "name", "volume", "source", "empty", "size"],
)
def test_refusal_changes_nothing(node, cause, message):
    node.setup(IMPORT)
    node.sh(cause)
    assert message in node.without_change("node.sh", code=1)


def test_chosen_minor_leaves_the_other_disk_working(node):
    node.sh(OTHER_DISK.format(0, 7789))
    node.setup(f"{OWN} --drbd-minor 1")
    assert "/dev/drbd1, TCP 7790" in node.sh("sh shop/node.sh; drbdadm dump all")


def test_volume_that_is_mounted_after_node_sh_is_left_alone(node):
    node.setup(IMPORT)
    node.sh("sh shop/node.sh; mount -t tmpfs tmpfs /srv/shop")
    assert "another volume is mounted" in node.without_change("cluster.sh xml", code=1)


def test_import_serves_and_survives_the_removal(node):
    node.setup(IMPORT)
    for script in ("node.sh", "cluster.sh xml"):
        shown = plan(node.without_change(f"{script} --dry-run"))
        assert plan(node.sh(f"sh shop/{script}")) == shown != []
        assert "nothing to change" in node.sh(f"sh shop/{script}")
    node.sh("echo 11 >>/srv/shop/orders; echo 99 >/srv/old/orders")
    assert plan(node.sh("sh shop/node.sh; sh shop/cluster.sh")) == []
    assert "cluster.sh --remove" in node.sh("sh shop/node.sh --remove", code=1)

    node.sh("sh shop/cluster.sh --remove; sh shop/node.sh --remove")
    assert node.sh("find /etc/drbd.d /etc/ocf-aws /etc/sysctl.d -type f ! -name 'global*'") == ""
    assert "nothing to change" in node.without_change("node.sh --remove")
    said = node.without_change("node.sh", code=1)
    node.sh(re.search("as it is, run: (.*)", said)[1])
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    assert node.sh("cat /srv/shop/orders") == "10\n11\n"


def test_abandoned_copy_is_refused_and_an_incomplete_one_is_made_again(node):
    node.setup(IMPORT)
    node.abandon("install", "*.unserved")
    node.sh("echo 1000 >/srv/old/orders; touch /srv/old/deleted")
    for script in ("node.sh", "cluster.sh xml"):
        said = node.without_change(script, code=1)
        assert "/srv/old has changed since it was copied" in said
    node.sh(re.search("on each node: (.*)", said)[1])
    node.abandon("rm", "*/.ocf-aws-incomplete")
    node.sh("rm /srv/old/deleted; sh shop/cluster.sh xml")
    assert node.sh("cd /srv/shop; ls; cat orders").split() == ["lost+found", "orders", "1000"]


def test_copy_that_the_cluster_could_not_start_has_not_served(node):
    node.setup(IMPORT.replace("touch /run/up", "false"))
    node.sh("sh shop/node.sh")
    for _ in range(2):
        assert "shop-service has failed to start" in node.sh("sh shop/cluster.sh xml", code=1)
    node.sh("echo 1000 >/srv/old/orders")
    assert "has changed since it was copied" in node.sh("sh shop/node.sh", code=1)


def test_new_export_is_not_open_to_all_users(node):
    node.setup("--service nfs --clients 10.0.2.0/24")
    node.sh("sh shop/node.sh; sed -i 's/^    release_disk$/    exit 7/' shop/cluster.sh")
    node.sh("sh shop/cluster.sh xml", code=7)
    assert node.sh("stat -c %u:%a /srv/shop/data") == "65534:755\n"


def test_disk_of_version_0_3_0_is_kept_and_removed(node):
    options = f"{OWN} --import /srv/old"
    node.setup(options, release.build(release.FOURTH) / "build/bin/ocf-aws")
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml; echo 11 >>/srv/shop/orders")
    node.setup(options)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    assert "secret" not in node.sh("cat /etc/drbd.d/shop.res")
    said = node.sh("sh shop/cluster.sh --remove; sh shop/node.sh --remove")
    assert "- /etc/drbd.d/shop.res" in plan(said)
    mount = re.search("to read it, run: (.*)/mnt", said)[1]
    assert node.sh(f"{mount} /srv/shop; cat /srv/shop/orders") == "10\n11\n"


def test_clients_of_a_service_without_a_record_are_given_once_and_then_changed(node):
    old = release.build(release.FOURTH) / "build/bin/ocf-aws"
    node.setup("--service postgresql --clients 10.0.2.0/24", old)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup("--clients 10.0.2.0/24")
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup("--clients 10.0.4.0/24")
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    rules = node.sh("cat /srv/shop/postgresql/pg_hba.conf")
    assert "all 10.0.4.0/24" in rules and "all 10.0.2.0/24" not in rules


def test_volume_of_an_installed_service_is_not_offered_for_detaching(node):
    node.setup(OWN)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    # The volume that --disk names now looks empty.
    node.tool("wipefs", "")
    try:
        assert "keep that volume attached" in node.sh("sh shop/node.sh --dry-run", code=1)
    finally:
        node.sh("rm /run/tools/wipefs")


def test_database_gets_another_port_and_other_clients(node):
    node.setup("--service postgresql")
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup("--port 5433 --clients 10.0.2.0/24")
    assert "run node.sh here first" in node.sh("sh shop/cluster.sh", code=1)
    node.sh(node.sh("sh shop/node.sh", code=1).partition("Run:")[2] + "crm_resource --wait")
    rules = "SELECT address FROM pg_hba_file_rules WHERE address LIKE '10.%'"
    psql = "cd /; runuser -u postgres -- psql -h /tmp -p 5433 -Atc"
    assert node.sh(f'{psql} "{rules}"') == "10.0.2.0\n"
    assert plan(node.sh("sh shop/node.sh")) == []


def test_database_is_set_up_again_with_other_clients_and_in_another_place(node):
    scripts = "sh shop/node.sh; sh shop/cluster.sh xml"
    removal = "sh shop/cluster.sh --remove; sh shop/node.sh --remove"
    psql = "runuser -u postgres -- env --chdir=/ psql -h /tmp -Atc"
    node.setup("--service postgresql --clients 10.0.2.0/24")
    node.sh(f"{scripts}; {psql} 'CREATE TABLE t AS SELECT 1000'; {removal}; cp -a shop /srv/stale")
    node.setup("--service postgresql --clients 10.0.4.0/24")
    node.sh(scripts)
    assert "has changed since" in node.sh("sh /srv/stale/node.sh", code=1)
    rules = "SELECT address FROM pg_hba_file_rules WHERE address LIKE '10.%'"
    assert node.sh(f'{psql} "{rules}"') == "10.0.4.0\n"

    node.sh(f"{removal}; ocf-aws setup --name shop --data replication --without disk")
    node.sh(re.search("To import that data, run: (.*)", node.without_change("node.sh", code=1))[1])
    try:
        node.sh("sh shop/node.sh")
        assert node.sh(f"{psql} 'TABLE t'") == "1000\n"
    finally:
        node.sh("sh shop/node.sh --remove; umount /mnt")


def test_another_user_gets_the_disk(node):
    node.setup(OWN.replace("/run/up", "/srv/shop/up"))
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup("--user postgres")
    node.sh(node.sh("sh shop/cluster.sh", code=1).partition("Run:")[2] + "crm_resource --wait")
    assert node.sh("stat -c %U /srv/shop/up") == "postgres\n"


def test_directory_above_the_mount_of_another_resource_is_refused(node):
    node.setup(OWN)
    node.sh("""pcs resource create archive ocf:heartbeat:Filesystem device=/dev/xvdh \
        directory=/srv/shop/archive fstype=ext4 --disabled --force meta is-managed=false""")
    try:
        assert "on, above or below /srv/shop" in node.sh("sh shop/node.sh --dry-run", code=1)
    finally:
        node.sh("""cibadmin --delete --xml-text '<primitive id="archive"/>'""")


def test_changed_check_that_fails_is_reported_until_it_is_undone(node):
    node.setup(OWN)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup("--check 'sleep 3; false'")
    for _ in range(2):
        assert "[new-check-fails]" in node.sh("sh shop/cluster.sh", code=1)
    node.setup("--check 'sleep 3; test -e /run/up'")
    node.sh("sh shop/cluster.sh")


@pytest.mark.parametrize("change", ["--start /opt/strat", "--stop '/srv/shop/sotp --now'"])
def test_change_to_a_missing_program_is_refused(node, change):
    node.setup(OWN)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml")
    node.setup(change)
    assert "is no executable file" in node.without_change("cluster.sh", code=1)
    node.setup(f"{change.split()[0]} '/bin/true&'")
    node.sh("sh shop/cluster.sh --dry-run")


def test_abandoned_disk_does_not_replace_its_original_in_another_place(node):
    node.setup(IMPORT)
    node.sh("sh shop/node.sh; sh shop/cluster.sh xml; sh shop/cluster.sh --remove")
    node.sh("sh shop/node.sh --remove; echo 1000 >/srv/old/orders")
    node.sh(f"ocf-aws setup --name shop --ip {VIP} --service postgresql --data replication")
    said = node.without_change("node.sh", code=1)
    assert "/srv/old has changed since" in said and "that data, run: mount" in said
