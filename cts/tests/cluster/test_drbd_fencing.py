# SPDX-License-Identifier: GPL-2.0-or-later
"""DRBD's handlers and the installed Pacemaker. Only the state of the disk is a stub."""

import json
import re

import pytest
from harness import drbd_handler
from harness.clusters import logged_lab
from harness.drbd_handler import FILES, PEER_IS_BANNED, PEER_IS_FENCED, WAITS
from harness.lab_names import lab_name
from lab.state import until

STUBS = "/run/stubs"
SETTLE_S = 120
MODULES = {"8.4": "8.4.11", "9": "9.2.0"}
# No node may run or probe the agent, which would load the kernel module.
SET_UP = """
cp -r /etc/drbd.d /run/drbd.d
mount --bind /run/drbd.d /etc/drbd.d
pcs cluster cib /tmp/cib.xml
change() { pcs -f /tmp/cib.xml "$@"; }
change resource create drbd ocf:ocf-aws:drbd drbd_resource=db promotable notify=true clone-max=2
for node in n1 n2; do
    change constraint location add no-$node drbd-clone $node -- -INFINITY resource-discovery=never
done
pcs cluster cib-push /tmp/cib.xml scope=configuration
"""


@pytest.fixture(scope="module")
def cluster(agents):
    with logged_lab(lab_name("handler"), agents=agents) as lab:
        lab.exec("n1", "cibadmin", "--upgrade", "--force")
        lab.exec("n1", "sh", "-ec", SET_UP)
        write(lab, STUBS, drbd_handler.STUBS)
        yield lab


def write(lab, path, text):
    lab.exec("n1", "sh", "-c", 'printf %s "$1" >"$0"', path, text)


def handle(lab, version, handler="fence-peer"):
    return lab.exec("n1", *drbd_handler.command(version, handler, STUBS), check=False).returncode


def assert_banned_until_up_to_date(lab, version):
    assert drbd_handler.banned(lab.cluster()) == ["n2"]
    assert handle(lab, version, "unfence-peer") == 0
    assert drbd_handler.banned(lab.cluster()) == []


@pytest.mark.parametrize("version", FILES)
def test_node_that_is_online_is_banned(cluster, version):
    assert handle(cluster, version) == PEER_IS_BANNED
    assert_banned_until_up_to_date(cluster, version)


@pytest.mark.parametrize("version", FILES)
def test_check_names_a_handler_that_would_wait_and_its_remedy(cluster, version, monkeypatch):
    # drbdadm would take the syntax of its files from the kernel module.
    module = f"DRBD_DRIVER_VERSION_OVERRIDE={MODULES[version]}"

    def findings():
        done = cluster.exec("n1", "env", module, "ocf-aws", "check", "--json", check=False)
        found = json.loads(done.stdout)["findings"]
        return [each for each in found if each["id"].startswith("drbd-handler-")]

    new = drbd_handler.configuration(version).replace("resource nfs", "resource db")
    old = drbd_handler.without_wrapper(new)
    write(cluster, "/etc/drbd.d/db.res", old)
    monkeypatch.setattr(drbd_handler, "configuration", lambda _: old)
    wanted = ("drbd-handler-too-old", "error")
    if handle(cluster, version) != WAITS:
        wanted = ("drbd-handler-gives-up", "warning")
        assert_banned_until_up_to_date(cluster, version)
    (found,) = findings()
    assert (found["id"], found["severity"]) == wanted, found
    for _ in range(2):
        cluster.exec("n1", "sh", "-c", f"{module} {found['command']} --yes")
        assert cluster.exec("n1", "cat", "/etc/drbd.d/db.res").stdout == new
    assert findings() == []


def test_upgrade_wraps_each_form_of_the_handler_and_corrects_the_scores(cluster):
    def upgrade(*options):
        module = f"DRBD_DRIVER_VERSION_OVERRIDE={MODULES['8.4']}"
        return cluster.exec("n1", "env", module, "ocf-aws", "upgrade", *options).stdout

    handler = "/usr/lib/drbd/crm-fence-peer.sh"
    old = drbd_handler.configuration("8.4").replace("resource nfs", "resource db")
    old = re.sub(r' fence-peer ".*";', f' fence-peer {handler};\n# fence-peer "{handler}";', old)
    write(cluster, "/etc/drbd.d/db.res", old)
    cluster.exec("n1", "chmod", "640", "/etc/drbd.d/db.res")
    scores = ["crm_resource", "--resource=drbd"]
    cluster.exec("n1", *scores, "--set-parameter=adjust_master_score", "-v", "5 0 1000 10000")
    cluster.exec("n2", "ocf-aws", "check", check=False)
    assert "drbd (n1): run DRBD's handler" in upgrade("--dry-run")
    assert cluster.exec("n1", "cat", "/etc/drbd.d/db.res").stdout == old
    upgrade("--yes")
    wrapped = f'fence-peer "/usr/libexec/ocf-aws/drbd-fence-peer {handler}";'
    new = old.replace(f"fence-peer {handler};", wrapped)
    assert cluster.exec("n1", "cat", "/etc/drbd.d/db.res").stdout == new != old
    assert cluster.exec("n1", "stat", "-c%a", "/etc/drbd.d/db.res").stdout == "640\n"
    got = cluster.exec("n1", *scores, "--get-parameter=adjust_master_score").stdout
    assert got == "0 0 1000 10000\n"


def test_lost_node_is_awaited_until_it_is_fenced(cluster):
    def is_unclean():
        return cluster.cluster().find("nodes/node[@name='n2']").get("unclean") == "true"

    cluster.fault("ec2", "denied", action="StopInstances")
    cluster.kill("n2")
    until(is_unclean, SETTLE_S, "n2 to be lost")
    assert [handle(cluster, version) for version in FILES] == [WAITS, WAITS]
    assert drbd_handler.banned(cluster.cluster()) == []

    cluster.exec("n1", "stonith_admin", "--confirm", "n2")
    until(lambda: not is_unclean(), SETTLE_S, "n2 to be fenced")
    for version in FILES:
        assert handle(cluster, version) == PEER_IS_FENCED
        assert_banned_until_up_to_date(cluster, version)
