# SPDX-License-Identifier: GPL-2.0-or-later
"""`apply` and `remove` with a replicated disk: refusals, plans, imports and the removal.

The cluster, the volumes, their file systems and drbdadm's parser are real. Namespaces lack DRBD's module, so the disk
is the partition of the first node, and the second node is never promoted. test_systems_on_machines.py has the real one.
"""

import contextlib
import re
import subprocess

import pytest
from harness import release, sap, setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.setup import DIFFERS, INCOMPLETE, REFUSED, changes
from lab.topology import VIP

pytestmark = pytest.mark.long

OWN = "--service scripts --start 'touch /run/up' --stop 'rm -f /run/up' --check 'test -e /run/up'"
IMPORT = f"{OWN} --import /srv/link"
PLAN = "ocf-aws plan shop.yaml"
APPLY = "ocf-aws apply --yes shop.yaml"
REMOVE = "ocf-aws remove --yes shop"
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
}
STATEFUL = "/usr/lib/ocf/resource.d/pacemaker/Stateful"
AGENTS = {
    "n1": f'[ "$1" = notify ] || exec {STATEFUL} "$@"',
    "n2": f'''[ "$1" = notify ] || exec sh -c "$(sed '/crm_attribute. --promotion/c :' {STATEFUL})" agent "$@"''',
}
FORGET = f"""
{REMOVE} || [ $? = 3 ]
crm_attribute --name shop-setup-left-data --delete
"""
RESET = """
! mountpoint -q /srv/shop || umount /srv/shop
rm -rf shop shop.yaml /srv/* /etc/drbd.d/* /etc/ocf-aws/* /dev/disk /dev/drbd0 /run/role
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
    """Commands run on the first node, unless another one is named."""

    def __init__(self, lab):
        self.lab = lab

    def sh(self, script, code=0, on="n1"):
        text = f"cd /root; exec 2>&1\n{script}"
        done = self.lab.exec(on, "sh", "-ec", text, check=False, timeout_s=setup.SCRIPT_S)
        assert done.returncode == code, done.stdout
        return done.stdout

    def on_each(self, script):
        for name in AGENTS:
            self.sh(script, on=name)

    def install(self, path, commands, on="n1"):
        self.sh(f"install /dev/stdin {path} <<'E'\n#!/bin/sh\n{commands}\nE", on=on)

    @contextlib.contextmanager
    def tool(self, name, commands):
        """Replace a program of the first node."""
        path = f"/usr/local/sbin/{name}"
        self.install(path, commands)
        try:
            yield
        finally:
            if name in TOOLS:
                self.install(path, TOOLS[name])
            else:
                self.sh(f"unlink {path}")

    def setup(self, options, program="ocf-aws"):
        self.sh(
            f"{program} setup --name shop --ip {VIP} --disk n1=/dev/xvdf,n2=/dev/xvdf {options}"
        )

    def apply(self, options):
        self.setup(options)
        return self.sh(APPLY)

    def install_by_version_0_3_0(self, options):
        self.setup(options, release.build(release.FOURTH) / "build/bin/ocf-aws")
        setup.Operator(self.lab).copy_files("shop", "n2", source="n1")
        self.on_each("sh shop/node.sh")
        self.sh("sh shop/cluster.sh xml")

    def without_change(self, command=APPLY, code=REFUSED):
        before = self.sh(STATE)
        said = self.sh(command, code)
        assert self.sh(STATE) == before
        return said

    def abandon(self, program, pattern):
        """Let `apply` fail when a step calls a program."""
        with self.tool(program, f'case $* in {pattern}) exit 1 ;; esac; exec /bin/{program} "$@"'):
            assert "have not ended well on n1" in self.sh(APPLY, INCOMPLETE)
        assert self.sh("cat /run/role; ls -A /srv/shop") == "Secondary\n"

    def follow(self, refusal):
        """Run the commands that a refusal lists."""
        commands = re.search(r"Run:\n((?:  .*\n)+)", refusal)[1]
        self.sh(commands.replace("ocf-aws apply FILE", APPLY) + "crm_resource --wait")


@contextlib.contextmanager
def loop_device(image):
    subprocess.run(["truncate", "--size=160M", image], check=True)
    attach = ["losetup", "--find", "--show", "--partscan", image]
    loop = subprocess.check_output(attach, text=True).strip()
    try:
        yield loop.removeprefix("/dev/")
    finally:
        subprocess.run(["losetup", "--detach", loop], check=True)


@pytest.fixture(scope="module")
def first(agents, tmp_path_factory):
    images = tmp_path_factory.mktemp("disk")
    with (
        loop_device(images / "n1") as one,
        loop_device(images / "n2") as other,
        # Only with syslog has each node a /dev of its own.
        logged_lab(lab_name("disk"), agents=agents, with_cluster=False, syslog=True) as lab,
    ):
        setup.form_all(lab)
        setup.wait_formed(lab)
        setup.leave_basics(setup.Operator(lab))
        node = Node(lab)
        # A node shares /var/lib with the host.
        node.on_each(f"""mkdir records; {sap.STAND_INS}/add-directory /var/lib/ocf-aws $PWD/records
            mount -t tmpfs tmpfs /etc/drbd.d; mount -t tmpfs -o mode=755 tmpfs /usr/local/sbin""")
        for name, loop in (("n1", one), ("n2", other)):
            for tool, commands in TOOLS.items():
                node.install(f"/usr/local/sbin/{tool}", commands, name)
            node.install("/run/agent", AGENTS[name], name)
            node.sh(
                f"""mknod /dev/{loop} b $(tr : ' ' </sys/class/block/{loop}/dev); ln -s {loop} /dev/xvdf
                mount --bind /run/agent /usr/lib/ocf/resource.d/linbit/drbd""",
                on=name,
            )
        yield node


@pytest.fixture
def node(first):
    first.sh(FORGET)
    first.on_each(RESET)
    return first


@pytest.mark.parametrize(
    ("cause", "message"),
    [
        (
            "mkdir /srv/shop; mount -t tmpfs tmpfs /srv/shop",
            "another volume is mounted on /srv/shop",
        ),
        (OTHER_DISK.format(0, 7790), "drbd-minor: 2"),
        (OTHER_DISK.format(5, 7789), "drbd-minor: 1"),
        (OTHER_DISK.format(5, 7000).replace("resource r0", "resource shop"), "choose another name"),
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
    assert message in node.without_change()


def test_chosen_minor_leaves_the_other_disk_working(node):
    node.sh(OTHER_DISK.format(0, 7789))
    node.setup(f"{OWN} --drbd-minor 1")
    # The stand-ins make only /dev/drbd0.
    with node.tool(
        "mkfs.ext4", 'case $* in */dev/drbd1) exit 1 ;; esac; exec /sbin/mkfs.ext4 "$@"'
    ):
        assert "n1: + /etc/drbd.d/shop.res: /dev/drbd1, TCP 7790" in node.sh(APPLY, INCOMPLETE)
    dumped = node.sh("drbdadm dump all")
    assert "resource r0" in dumped and "resource shop" in dumped


def test_volume_that_is_mounted_after_the_plan_is_left_alone(node):
    node.setup(IMPORT)
    with node.tool("modprobe", '[ "$*" != drbd ] || mount -t tmpfs tmpfs /srv/shop'):
        assert "another volume is mounted" in node.sh(APPLY, INCOMPLETE)
    assert node.sh("ls -A /srv/shop") == ""


def test_import_serves_and_survives_the_removal(node):
    node.setup(IMPORT)
    shown = changes(node.without_change(PLAN, DIFFERS))
    assert changes(node.sh(APPLY)) == shown != []
    node.sh("echo 11 >>/srv/shop/orders; echo 99 >/srv/old/orders")
    assert "Nothing to change" in node.sh(APPLY)

    node.sh(REMOVE)
    files = "find /etc/drbd.d /etc/ocf-aws /etc/sysctl.d -type f ! -name 'global*'"
    assert node.sh(files) == node.sh(files, on="n2") == ""
    assert "To serve that data as it is, take import out" in node.without_change()
    node.apply("--without import")
    assert node.sh("cat /srv/shop/orders") == "10\n11\n"


def test_abandoned_copy_is_refused_and_an_incomplete_one_is_made_again(node):
    node.setup(IMPORT)
    node.abandon("install", "*.unserved")
    node.sh("echo 1000 >/srv/old/orders; touch /srv/old/deleted")
    said = node.without_change()
    assert "/srv/old has changed since it was copied" in said
    node.on_each(re.search(r"on each node:\s+(.*)", said)[1])
    node.abandon("rm", "*/.ocf-aws-incomplete")
    node.sh(f"rm /srv/old/deleted; {APPLY}")
    assert node.sh("cd /srv/shop; ls; cat orders").split() == ["lost+found", "orders", "1000"]


def test_copy_that_the_cluster_could_not_start_has_not_served(node):
    node.setup(IMPORT.replace("touch /run/up", "false"))
    for code in (INCOMPLETE, REFUSED):
        assert "shop does not run" in node.sh(APPLY, code)
    node.sh("echo 1000 >/srv/old/orders")
    assert "has changed since it was copied" in node.sh(APPLY, REFUSED)


def test_new_export_is_not_open_to_all_users(node):
    node.setup("--service nfs --clients 10.0.2.0/24")
    # The lab has no NFS server for the cluster to start.
    with node.tool("cibadmin", setup.REFUSING_CIBADMIN):
        assert "the cluster has not taken the change" in node.sh(APPLY, INCOMPLETE)
    assert node.sh("mount -r /dev/drbd0 /srv/shop; stat -c %u:%a /srv/shop/data") == "65534:755\n"


def test_disk_of_version_0_3_0_is_kept_and_removed(node):
    options = f"{OWN} --import /srv/old"
    node.install_by_version_0_3_0(options)
    node.sh("echo 11 >>/srv/shop/orders")
    node.apply(options)
    assert "secret" not in node.sh("cat /etc/drbd.d/shop.res")
    said = node.sh(REMOVE)
    assert "n1: - /etc/drbd.d/shop.res" in said
    mount = re.search("to read it, run: (.*)/mnt", said)[1]
    assert node.sh(f"{mount} /srv/shop; cat /srv/shop/orders") == "10\n11\n"


def test_clients_of_a_service_without_a_record_are_given_once_and_then_changed(node):
    node.install_by_version_0_3_0("--service postgresql --clients 10.0.2.0/24")
    node.apply("--clients 10.0.2.0/24")
    node.apply("--clients 10.0.4.0/24")
    rules = node.sh("cat /srv/shop/postgresql/pg_hba.conf")
    assert "all 10.0.4.0/24" in rules and "all 10.0.2.0/24" not in rules


def test_volume_of_an_installed_service_is_not_offered_for_detaching(node):
    node.apply(OWN)
    # The volume that the file names now looks empty.
    with node.tool("wipefs", ""):
        assert "keep that volume attached" in node.sh(PLAN, REFUSED)


def test_database_gets_another_port_and_other_clients(node):
    node.apply("--service postgresql")
    node.setup("--port 5433 --clients 10.0.2.0/24")
    node.follow(node.sh(APPLY, REFUSED))
    rules = "SELECT address FROM pg_hba_file_rules WHERE address LIKE '10.%'"
    psql = "cd /; runuser -u postgres -- psql -h /tmp -p 5433 -Atc"
    assert node.sh(f'{psql} "{rules}"') == "10.0.2.0\n"
    assert "Nothing to change" in node.sh(PLAN)


def test_database_is_set_up_again_with_other_clients_and_in_another_place(node):
    psql = "runuser -u postgres -- env --chdir=/ psql -h /tmp -Atc"
    node.apply("--service postgresql --clients 10.0.2.0/24")
    node.sh(f"{psql} 'CREATE TABLE t AS SELECT 1000'; {REMOVE}")
    node.apply("--clients 10.0.4.0/24")
    rules = "SELECT address FROM pg_hba_file_rules WHERE address LIKE '10.%'"
    assert node.sh(f'{psql} "{rules}"') == "10.0.4.0\n"

    node.sh(f"{REMOVE}; ocf-aws setup --name shop --data replication --without disk")
    advice = re.search(
        "To import that data, run: (.*), and give import: (.*)", node.without_change()
    )
    node.sh(advice[1])
    try:
        node.sh(f"ocf-aws setup --name shop --import {advice[2]}; {APPLY}")
        assert node.sh(f"{psql} 'TABLE t'") == "1000\n"
    finally:
        node.sh("umount /mnt")


def test_another_user_gets_the_disk(node):
    node.apply(OWN.replace("/run/up", "/srv/shop/up"))
    node.setup("--user postgres")
    node.follow(node.sh(APPLY, REFUSED))
    assert node.sh("stat -c %U /srv/shop/up") == "postgres\n"


def test_directory_above_the_mount_of_another_resource_is_refused(node):
    node.setup(OWN)
    node.sh("""pcs resource create archive ocf:heartbeat:Filesystem device=/dev/xvdh \
        directory=/srv/shop/archive fstype=ext4 --disabled --force meta is-managed=false""")
    try:
        assert "on, above or below /srv/shop" in node.sh(PLAN, REFUSED)
    finally:
        node.sh("""cibadmin --delete --xml-text '<primitive id="archive"/>'""")


def test_changed_check_that_fails_is_reported_until_it_is_undone(node):
    node.apply(OWN)
    node.setup("--check 'sleep 3; false'")
    for code in (INCOMPLETE, REFUSED):
        assert "shop does not pass its new check" in node.sh(APPLY, code)
    node.apply("--check 'sleep 3; test -e /run/up'")


@pytest.mark.parametrize("change", ["--start /opt/strat", "--stop '/srv/shop/sotp --now'"])
def test_change_to_a_missing_program_is_refused(node, change):
    node.apply(OWN)
    node.setup(change)
    assert "is no executable file" in node.without_change()
    node.setup(f"{change.split()[0]} '/bin/true&'")
    node.sh(PLAN, DIFFERS)


def test_abandoned_disk_does_not_replace_its_original_in_another_place(node):
    node.apply(IMPORT)
    node.sh(f"{REMOVE}; rm shop.yaml; echo 1000 >/srv/old/orders")
    node.sh(f"ocf-aws setup --name shop --ip {VIP} --service postgresql --data replication")
    said = node.without_change()
    assert "/srv/old has changed since" in said and "that data, run: mount" in said
