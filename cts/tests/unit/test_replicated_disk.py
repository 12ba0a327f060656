# SPDX-License-Identifier: GPL-2.0-or-later
"""The shell around the decisions about a replicated disk. test_mirror_model.c has their orders."""

import json
import os
import re
import shutil
import xml.etree.ElementTree as ET

import pytest
from harness.agent_runner import BUILD
from harness.disk_node import TIME, DiskNode
from harness.drbd_handler import without_wrapper
from harness.steps import NO_CHANGE, job, steps
from lab.state import until

PROMOTE = """sed -i /resource/s/Secondary/Primary/ events
    crm_simulate -QS -x cib.xml -O cib.xml >/dev/null"""
FORCE = ("take-over", "--force")
FENCE = "stonith_admin --fence n1 --timeout 60"


@pytest.fixture
def node(tmp_path):
    return DiskNode(tmp_path, "--asynchronous")


def refusal(node, *command):
    before = node.cib.read_text()
    node.calls()
    said = node.run("mirror", "db", *command, code=1)
    assert (node.cib.read_text(), node.calls()) == (before, "")
    return said


def marks(node):
    return [one.get("value") for one in ET.parse(node.cib).iterfind(".//*[@name='db-mirror']")]


def epoch(node):
    return int(ET.parse(node.cib).getroot().get("admin_epoch"))


def take_over(node, *options):
    node.tool("crm_resource", PROMOTE)
    return node.run("mirror", "db", "take-over", *options)


def agent(node, action, *meta, code=0):
    """Returns whether the action has reached the agent of LINBIT."""
    variables = [f"OCF_ROOT={node.root}", "OCF_RESKEY_drbd_resource=db"]
    variables += [f"OCF_RESKEY_CRM_meta_{one}" for one in meta]
    node.run("env", *variables, "drbd", action, code=code)
    return f"linbit {action}" in node.calls()


# --- the commands --------------------------------------------------------------------------------


def test_force_does_not_override_a_node_that_answers_only_the_cluster(node):
    node.drbd("Secondary")
    assert "n1 is active" in refusal(node, *FORCE)
    assert node.run("mirror", "db", "watch") == f"disconnected {TIME}\n"


def test_force_names_the_loss_and_keeps_the_other_data(node):
    node.lose_other()
    assert "n1 is active" in refusal(node, *FORCE)
    node.drbd("Secondary")
    assert node.run("mirror", "db", "watch") == f"cut-off {TIME}\n"
    assert "does not answer" in refusal(node, "take-over")
    assert "n1 has written after 2026-12-31 01:20:00 +0000" in take_over(node, "--force")
    assert (marks(node), node.calls()) == (["kept", "active"], f"{FENCE}\n")


@pytest.mark.parametrize("attempt", ["exit 1", "exec /bin/sleep 600"], ids=["fails", "hangs"])
def test_force_declares_a_node_off_only_after_fencing_has_failed(node, attempt):
    node.lose_other()
    node.drbd("Secondary")
    node.run("sed", "-i", "s/FENCING_S=60/FENCING_S=1/", "usr/libexec/ocf-aws/mirror")
    node.run("sed", "-i", f"s|; |; [ $1 = --confirm ] \\|\\| {attempt}; |", "bin/stonith_admin")
    assert "n1 could not be fenced" in take_over(node, "--force")
    assert node.calls() == "stonith_admin --fence n1 --timeout 1\nstonith_admin --confirm n1\n"
    assert marks(node) == ["kept", "active"]


def test_node_that_returns_during_its_fencing_is_not_declared_off(node):
    node.run("cp", "cib.xml", "online.xml")
    node.lose_other()
    node.drbd("Secondary")
    node.tool("stonith_admin", 'echo "$1" >>calls; cp online.xml cib.xml; exit 1')
    assert "n1 is active" in node.run("mirror", "db", *FORCE, code=1)
    assert (marks(node), node.calls()) == (["active"], "--fence\n")


def test_planned_move_raises_the_epoch(node):
    assert "has not stopped" in node.run("mirror", "db", "release", code=1)
    node.simulate()
    node.drbd("Secondary", "Secondary")
    node.run("mirror", "db", "release")
    before = epoch(node)
    take_over(node)
    assert marks(node) == ["standby", "active"]
    assert epoch(node) > before


def test_change_by_somebody_else_ends_a_command(node):
    other = "crm_attribute --name maintenance-mode --update true"
    node.tool("crm_mon", f'{shutil.which("crm_mon")} "$@"; {other}')
    assert "refused the change" in node.run("mirror", "db", "release", code=1)
    assert marks(node) == ["active"]


@pytest.mark.parametrize("setting", ["maintenance-mode true", "maintenance true --node=n1"])
def test_maintenance_pauses_the_time_and_forbids_a_release(node, setting):
    assert node.run("mirror", "db", "watch") == f"following {TIME}\n"
    node.set(*setting.split())
    assert "would not act" in refusal(node, "release")
    assert node.run("mirror", "db", "watch") == f"paused {TIME}\n"


@pytest.mark.parametrize(
    "obstacle",
    [
        "crm_attribute --node n2 --name standby --update on",
        "crm_resource --ban --resource db --node n2",
        "crm_resource --ban --resource db-service --node n2",
        "crm_attribute --node n2 --lifetime reboot --name fail-count-db-service#start_0 --update INFINITY",
        "crm_resource --resource db-drbd-clone --meta -p target-role -v Stopped",
    ],
)
def test_no_grant_waits_for_a_later_time(node, obstacle):
    program, *arguments = obstacle.split()
    node.run(shutil.which(program), *arguments)
    assert "would not act" in refusal(node, "release")
    node.lose_other()
    node.drbd("Secondary")
    assert "would not act" in refusal(node, *FORCE)


def test_discard_does_not_take_a_lost_node_for_a_source(node):
    node.set("db-mirror", "kept", "--node=n2")
    node.drbd(None)
    node.lose_other()
    (node.root / "bin/crm_resource").unlink()
    said = refusal(node, "discard")
    assert "may be serving" in said and "--force" not in said


def test_discard_needs_the_whole_service_on_the_other_node(node):
    node.set("db-mirror", "kept", "--node=n2")
    last = ET.parse(node.cib).findall(".//group/primitive")[-1].get("id")
    node.run(
        shutil.which("crm_resource"), "-r", last, "--meta", "-p", "target-role", "-v", "Stopped"
    )
    node.simulate()
    node.drbd(None)
    assert "Repair the service there" in refusal(node, "discard")


def test_takeover_without_the_service_is_no_success(node):
    node.run(
        shutil.which("crm_resource"), "-r", "db-service", "-m", "-p", "target-role", "-v", "Stopped"
    )
    node.lose_other()
    node.drbd("Secondary")
    node.tool("crm_resource", PROMOTE)
    assert "the service has not started" in node.run("mirror", "db", *FORCE, code=1)


def test_third_node_of_the_cluster_is_not_the_peer(node):
    node.run("cibadmin", "--create", "--scope=nodes", "--xml-text", '<node id="3" uname="n3"/>')
    node.run("cp", "bin/drbdadm", "bin/plain")
    node.tool(
        "drbdadm", """[ $1 = dump ] || exec plain "$@"; printf '    on %s {\\n    }\\n' n1 n2"""
    )
    assert node.run("mirror", "db", "watch") == f"following {TIME}\n"


@pytest.mark.parametrize("tool", ["cibadmin", "crm_mon", "drbdsetup"])
def test_failing_tool_is_no_silent_node(node, tool):
    node.lose_other()
    node.drbd("Secondary")
    node.tool(tool, "exit 102")
    assert re.search("does not run|cannot be read", refusal(node, *FORCE))


def test_scores_are_in_the_order_that_the_agent_demands(node):
    """Otherwise it takes its defaults, which promote a disk in the middle of a resync."""
    scores = ET.parse(node.cib).find(".//*[@name='adjust_master_score']").get("value").split()
    assert scores == sorted(scores, key=int)


@pytest.mark.parametrize("plant", [os.symlink, os.link, lambda _, path: os.mkfifo(path)])
def test_time_is_not_written_through_a_file_of_the_user(node, plant):
    other, clock = node.write("other", "untouched"), node.root / "srv/.ocf-aws-time"
    node.drbd("Primary", "Secondary")
    creation = steps("data-remote-disk") + "write_time"
    for script in (f"directory=srv\n{creation}", "mirror db watch"):
        plant(other, clock)
        node.run("sh", "-euc", script)
        assert other.read_text() == "untouched"
        assert clock.is_file() and clock.read_text().strip().isdigit()
        clock.unlink()


# --- the verbs of ocf-aws ------------------------------------------------------------------------

as_root = pytest.mark.skipif(os.geteuid() != 0, reason="the verbs need root")


def verb(node, words, code=0, answer=None):
    """With an answer, the command has a terminal. A refusal must change nothing."""
    line = f"usr/bin/ocf-aws {words}"
    if answer is not None:
        line = f"echo {answer} | script -qec '{line}' /dev/null"
    before = node.cib.read_text()
    node.calls()
    said = node.run("sh", "-c", line, code=code)
    assert code != 1 or (node.cib.read_text(), node.calls()) == (before, "")
    return said


@as_root
def test_verb_asks_before_it_declares_the_other_node_off(node):
    node.lose_other()
    node.drbd("Secondary")
    assert "ocf-aws take-over db --force" in verb(node, "take-over db --yes", 1)
    said = verb(node, "take-over db --force", 1)
    assert "n1 has written after 2026-12-31" in said and "add --yes" in said
    verb(node, "take-over db --force", 1, answer="no")
    node.tool("crm_resource", PROMOTE)
    verb(node, "take-over db --force", answer="yes")
    assert marks(node) == ["kept", "active"]


@as_root
def test_verb_erases_a_restored_disk_only_with_consent(node):
    assert "replicates from n1" in verb(node, "rejoin db")
    node.drbd(None)
    agent(node, "start")
    node.attach("vol-0000000b")
    assert "ocf-aws discard db" in verb(node, "rejoin db", 1)
    assert "This erases the disk" in verb(node, "discard db", 1)
    said = node.run("env", "LANG=ja_JP.UTF-8", "usr/bin/ocf-aws", "discard", "db", code=1)
    assert "消去し、n1 からコピーします。" in said
    verb(node, "discard db --yes")
    assert "create-md" in node.calls()
    verb(node, "discard db --yes", 1)


@as_root
def test_exit_code_of_a_verb_tells_whether_it_has_begun(node):
    assert "the cluster has: db" in verb(node, "release shop", 3)
    assert "run: ocf-aws upgrade" in verb(node, "repair db", 1)
    assert "leave out --force" in verb(node, "release db --force", 1)
    assert "has not stopped" in verb(node, "release db", 2)


def test_added_node_gets_no_disk(node):
    node.run("cibadmin", "--create", "--scope=nodes", "--xml-text", '<node id="3" uname="n3"/>')
    node.simulate("--node-up=n3")
    used = ET.parse(node.cib).iterfind("status/*[@uname='n3']//lrm_resource")
    assert {one.get("id") for one in used} & {"health", "db-drbd", "db-volume"} == {"health"}
    assert node.run("crm_mon", "--output-as=xml").count('<resource id="db-drbd"') == 2


# --- the agent -----------------------------------------------------------------------------------


def test_restored_volume_stays_down_until_it_is_discarded(node):
    node.drbd(None)
    assert agent(node, "start")
    node.attach("vol-0000000b")
    assert not agent(node, "start", code=1)
    assert not agent(node, "notify", "notify_operation=start")
    assert not agent(node, "promote", code=1)
    assert agent(node, "stop")
    assert "erasing" in node.run("mirror", "db", "discard")
    assert "create-md" in node.calls()
    assert agent(node, "start")


def test_no_record_or_no_id_is_no_restore(node):
    assert agent(node, "monitor")  # a probe records nothing
    node.attach("vol-0000000b")
    assert agent(node, "start")
    node.attach("")
    assert agent(node, "start")


def image_of_check_partition(node, directory):
    """Give the small partition the files of a directory, on a newly installed node."""
    node.run("mkfs.ext4", "-qF", "-d", directory, "by-partlabel/db-check", "2M")
    (node.root / "bin/debugfs").unlink(missing_ok=True)
    node.tool("findmnt", "exit 1")
    shutil.rmtree(node.root / "var/lib/ocf-aws", ignore_errors=True)


def monitor_with_mounted_check(node):
    node.write("check/.Filesystem_status", "")
    node.write("by-partlabel/db-check", "")
    node.tool("findmnt", "case $* in *db-check) echo $PWD/check ;; *) exit 1 ;; esac")
    assert agent(node, "monitor", "interval=20000")


@pytest.fixture
def reinstalled(node):
    """A new node with the contents of vol-0000000a, which a running disk has had."""
    node.write("var/lib/ocf-aws/drbd-db.volume", "vol-0000000a\n")
    monitor_with_mounted_check(node)
    image_of_check_partition(node, "check")
    node.drbd(None)
    return node


def test_new_node_starts_on_the_original_volume(reinstalled):
    assert agent(reinstalled, "start")


def test_new_node_refuses_a_snapshot_until_it_is_discarded(reinstalled):
    node = reinstalled
    node.attach("vol-0000000b")
    assert not agent(node, "start", code=1)
    assert not agent(node, "notify", "notify_operation=start")
    assert not agent(node, "promote", code=1)
    node.drbd("Secondary", "Primary")  # started by hand
    assert not agent(node, "monitor", "interval=20000", code=1)
    node.drbd(None)
    assert "erasing" in node.run("mirror", "db", "discard")
    assert agent(node, "start")
    monitor_with_mounted_check(node)
    image_of_check_partition(node, "check")
    assert agent(node, "start")


def test_new_metadata_on_a_snapshot_is_no_restore(reinstalled):
    node = reinstalled
    node.attach("vol-0000000b")
    script = f"""is_removing() {{ false; }}; is_configured() {{ true; }}; change() {{ shift; "$@"; }}
        {steps("helpers", "drbd-start", name="db", partition="none", is_new_volume="yes")}"""
    node.run("sh", "-euc", node.relocated(script))
    assert agent(node, "start")
    node.attach("vol-0000000c")
    assert not agent(node, "start", code=1)


def test_new_node_starts_on_a_volume_without_an_id_but_not_on_an_unreadable_one(node):
    node.drbd(None)
    image_of_check_partition(node, "srv")
    assert agent(node, "start")
    image_of_check_partition(node, "srv")
    node.write("by-partlabel/db-check", "")
    assert not agent(node, "start", code=1)


def test_id_is_recorded_after_a_change_from_xen_to_nitro(node):
    for volume in ("", "vol-0000000a"):
        node.attach(volume)
        assert agent(node, "start")
    node.attach("vol-0000000b")
    assert not agent(node, "start", code=1)


def test_monitor_notices_a_volume_that_was_started_by_hand(node):
    assert agent(node, "monitor", "interval=20000")
    node.attach("vol-0000000b")
    assert not agent(node, "monitor", "interval=20000", code=1)
    node.drbd("Primary")
    assert agent(node, "monitor", "interval=10000")
    assert agent(node, "start")


@pytest.mark.parametrize("role", ["Primary", "Secondary"])
@pytest.mark.parametrize("lsblk", ["echo db-drbd; echo db-drbd", "exit 1"])
def test_snapshot_beside_the_volume_is_neither_adopted_nor_erased(node, role, lsblk):
    node.drbd(role)
    assert agent(node, "start")
    node.attach("vol-0000000b")
    node.tool("lsblk", lsblk)
    assert agent(node, "monitor", "interval=10000")
    node.drbd(None)
    assert not agent(node, "start", code=1)
    assert "no copy of it" in refusal(node, "discard")
    node.attach("vol-0000000a")
    assert agent(node, "start")


PROC_DRBD = """version: 8.4.11 (api:1/proto:86-101)
 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
    ns:50321 nr:0 dw:296004 dr:2521 al:13 bm:0 lo:0 pe:9 ua:0 ap:9 ep:1 wo:f oos:0
 1: cs:WFConnection ro:Secondary/Unknown ds:UpToDate/DUnknown C r-----
    ns:0 nr:0 dw:0 dr:0 al:0 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
 2: cs:Connected ro:Secondary/Secondary ds:UpToDate/UpToDate C r-----
    ns:0 nr:50321 dw:296004 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
"""


@pytest.mark.parametrize(
    "action", ["monitor interval=20000", "notify notify_type=pre notify_operation=promote"]
)
def test_idle_connection_is_used_before_a_security_group_forgets_it(node, action):
    node.write("proc/drbd", PROC_DRBD)
    node.tool(
        "drbdadm", "case $* in *sh-minor*) echo 0 1 2 ;; *) echo $PWD/by-partlabel/db-drbd ;; esac"
    )
    node.tool("drbdsetup", 'echo "$*" >>sent')
    sent = node.write("sent", "")
    assert agent(node, *action.split())
    assert until(sent.read_text, 60, "the call", 0.05) == "disk-options 2\n"


def test_promotion_waits_until_the_epoch_is_on_disk(node):
    node.write("var/lib/pacemaker/cib/cib.xml", node.cib.read_text())
    node.run("cibadmin", "--modify", "--xml-text", '<cib admin_epoch="7"/>')
    assert not agent(node, "promote", code=1)
    node.write("var/lib/pacemaker/cib/cib.xml", node.cib.read_text())
    assert agent(node, "promote")


@pytest.mark.parametrize(("code", "actions"), [(0, ["promote", "monitor"]), (6, ["promote"])])
def test_only_a_successful_promotion_updates_the_score(node, code, actions):
    """The monitor of LINBIT's agent sets the score, and exits with 8 on a primary."""
    original = f'#!/bin/sh\necho "$1" >>calls; [ "$1" = promote ] && exit {code}; exit 8'
    node.write("resource.d/linbit/drbd", original)
    variables = (f"OCF_ROOT={node.root}", "OCF_RESKEY_drbd_resource=db")
    node.run("env", *variables, "drbd", "promote", code=code)
    assert node.calls().split() == actions


def test_synchronous_disk_is_chosen_only_after_a_restore(tmp_path):
    node = DiskNode(tmp_path)
    assert "is synchronous" in refusal(node, *FORCE)
    node.set("db-restored", "vol-0000000b", "--node=n1", "--lifetime=reboot")
    node.simulate("--op-inject=db-drbd_start_0@n1=1")
    node.set("fail-count-db-drbd#start_0", "INFINITY", "--node=n1", "--lifetime=reboot")
    node.simulate()
    node.drbd("Secondary")
    node.tool("attrd_updater", "exit 105")
    node.tool("corosync-quorumtool", "exit 1")
    found = json.loads(node.run(str(BUILD / "bin/ocf-aws"), "status", "--json", code=2))["findings"]
    assert "disk-restored" in [one["id"] for one in found]
    assert "volume of n1 was restored" in refusal(node, "take-over")
    ban = """<rsc_location id="drbd-fence-by-handler-db-db-drbd-clone" rsc="db-drbd-clone">
        <rule id="drbd-fence-by-handler-db-rule-db-drbd-clone" role="Promoted" score="-INFINITY">
        <expression id="alone" attribute="#uname" operation="ne" value="n1"/></rule></rsc_location>"""
    node.run("cibadmin", "--create", "--scope=constraints", "--xml-text", ban)
    assert "n1 has served alone, so" in refusal(node, "take-over")
    node.run("cibadmin", "--delete", "--xpath=//rsc_location[rule/expression/@id='alone']")
    take_over(node, "--force")
    bans = ET.fromstring(node.run("crm_mon", "--output-as=xml")).iter("ban")
    assert [(one.get("resource"), one.get("node")) for one in bans] == [("db-drbd-clone", "n1")]


# --- the file of DRBD and its secret -------------------------------------------------------------

SETTINGS = "etc/drbd.d/db.res"
SECRET = "s" * 32


def install_settings(node, is_configured, code=0, secret=""):
    """Run the steps for a node that need no volume, and return their output."""
    for tool in ("modprobe", "ss"):
        node.tool(tool, "")
    node.write("drbd-secret", secret)
    facts = f". db/variables; node=n2 configured={'yes' * is_configured}; cp db/drbd* ."
    names = ("queries", "helpers", "disk-facts", "disk-stop", "drbd-file", "drbd-secret")
    script = job(facts, steps(*names))
    # The path of the handler stands in the file.
    script = node.relocated(script).replace(f's|"{node.root}', 's|"')
    return node.run("sh", "-euc", script, code=code)


def secrets(node):
    assert (node.root / SETTINGS).stat().st_mode & 0o777 == 0o600
    return re.findall(r'shared-secret "(.*)";', (node.root / SETTINGS).read_text())


@pytest.mark.parametrize(
    ("change", "code", "message"),
    [
        (lambda text: text, 0, NO_CHANGE),
        (lambda text: without_wrapper(text).replace("# A", "# Another"), 0, "of this version"),
        (lambda text: re.sub(r"timeout=\d+", "timeout=86400", text), 0, "of this version"),
        (lambda text: text.replace("ko-count 3", "ko-count 7"), 0, "stays as it is"),
        (lambda text: text.replace("drbd0", "drbd1"), 1, "is not /dev/drbd0"),
        (lambda text: text.replace("db-drbd", "other"), 1, "belongs to another disk"),
        (lambda text: text.replace("10.0.2.10", "10.0.2.9"), 1, "connected by other addresses"),
    ],
)
def test_node_replaces_only_its_own_configuration(tmp_path, change, code, message):
    node = DiskNode(tmp_path)
    wanted = (tmp_path / "db/drbd.conf").read_text()
    file = node.write(SETTINGS, change(wanted))
    assert message in install_settings(node, is_configured=True, code=code)
    assert file.read_text() == (wanted if message == "of this version" else change(wanted))


def test_lone_node_learns_the_address_of_a_replaced_one(node):
    wanted = (node.root / "db/drbd.conf").read_text()
    file = node.write(SETTINGS, wanted.replace("10.0.2.10", "10.0.2.9"))
    node.drbd("Primary")
    install_settings(node, is_configured=True)
    assert (file.read_text(), node.calls()) == (wanted, "drbdadm adjust db\n")


@pytest.mark.parametrize("is_configured", [False, True])
def test_another_secret_is_noticed(node, is_configured):
    assert SECRET not in install_settings(node, is_configured=False, secret=SECRET)
    assert secrets(node) == [SECRET]
    assert SECRET not in node.cib.read_text()
    assert NO_CHANGE in install_settings(node, is_configured, secret="a" * 32)
    (node.root / SETTINGS).unlink()  # as on the other node, or on a replaced one
    said = install_settings(node, is_configured, code=1, secret="a" * 32)
    assert "no node that answers has the secret" in said
    assert not (node.root / SETTINGS).exists()
    install_settings(node, is_configured, secret=SECRET)
    assert secrets(node) == [SECRET]


def given_back(node):
    """Return the secret that the node offers for the others."""
    result = node.write("result.drbd-secret", "")
    script = job(". db/variables; step() { :; }", steps("queries", "disk-facts", "script-secrets"))
    node.run("sh", "-euc", node.relocated(script))
    return result.read_text().strip()


def test_node_gives_back_only_the_secret_that_the_cluster_knows(node):
    assert given_back(node) == ""
    install_settings(node, is_configured=False, secret=SECRET)
    assert given_back(node) == SECRET
    node.set("db-secret-hash", "0" * 64)
    assert given_back(node) == ""


def test_rebuilt_cluster_learns_the_secret_for_a_replaced_node(node):
    install_settings(node, is_configured=False, secret=SECRET)
    node.run("crm_attribute", "--name=db-secret-hash", "--delete")
    install_settings(node, is_configured=False, secret=given_back(node))
    assert secrets(node) == [SECRET]
    (node.root / SETTINGS).unlink()
    install_settings(node, is_configured=True, code=1, secret="a" * 32)


def test_disk_without_a_secret_gets_one_only_by_command(node):
    install_settings(node, is_configured=True)
    assert secrets(node) == []
    for wrong in ("short", "a" * 64, "a" * 32 + '"'):
        file = node.write("wrong", wrong)
        assert "32 to 63 letters" in node.run("drbd-secret", "db", str(file), code=1)
    node.run("drbd-secret", "db", str(node.write("right", SECRET)))
    assert node.calls() == "drbdadm adjust db\n"
    install_settings(node, is_configured=True)
    assert len(secrets(node)) == 1


def test_port_on_the_disk_changes_only_while_the_server_is_stopped(node):
    file = node.write("my.cnf", "port = 3306\n")
    script = job(
        'configured=yes; is_disk_mounted() { :; }; runs_here() { "$0"; }',
        steps("port-on-disk", former_port=3306, port=3307) + "plan_port my.cnf port db-mariadb",
    )
    assert "only while db-mariadb is stopped" in node.run("sh", "-euc", script, "true", code=1)
    node.run("sh", "-euc", script, "false")
    assert file.read_text() == "port = 3307\n"
    assert node.run("sh", "-euc", script, "true") == f"{NO_CHANGE}\n"


def test_new_disk_with_only_the_signature_of_drbd_has_no_data(node):
    (node.root / "bin/debugfs").unlink()
    (node.root / "volume").write_bytes(bytes(8 << 20))
    node.run("drbdmeta", "--force", "-", "v08", "volume", "internal", "create-md")
    assert "drbd" in node.run("wipefs", "--no-act", "volume")
    script = f"""{steps("disk-facts", name="db", minor=0, prefix="", directory="srv")}
        partition=$PWD/volume; import_record; has_data || echo empty"""
    assert node.run("sh", "-euc", script) == "empty\n"
    node.write("files/orders", "")
    node.run("mkfs.ext4", "-qF", "-d", "files", "volume", "4M")
    assert node.run("sh", "-euc", script) == ""


@as_root
@pytest.mark.parametrize("options", [[], ["--asynchronous"]])
def test_only_an_asynchronous_mirror_has_its_own_way_to_switch_over(tmp_path, options):
    node = DiskNode(tmp_path, *options)
    node.tool("crm_node", "echo n2")
    node.tool("attrd_updater", "exit 105")
    said = verb(node, "switchover db --dry-run --timeout=0", 1)
    assert ("ocf-aws release" in said) == bool(options), said
    assert ("checking all nodes" in said) != bool(options)
