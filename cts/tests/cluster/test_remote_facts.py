# SPDX-License-Identifier: GPL-2.0-or-later
"""What the nodes of two regions read from real databases. Here n1 is active, and n2 has a copy.

Each is a region whose second node is off. No cluster runs: Pacemaker's tools take a file for the
CIB, scripts stand in for the two tools that need a daemon, and the tests run the monitors.
"""

import time
from dataclasses import dataclass

import pytest
from harness import postgresql_version
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.replicated_postgresql import (
    SCRIPT,
    SETTLE_S,
    configure,
    install_text,
    open_subtransactions,
    repeat_checkpoint,
    without_free_connection,
)
from lab.handle import Lab
from lab.state import until

DATA = "/srv/postgresql"
LINEAGE = f"{DATA}/ocf-aws-takeovers"
PG_CTL = f"pg pg_ctl -D {DATA} -l /dev/null"
PROMOTE = f"pg touch {DATA}/standby.signal; {PG_CTL} start; {PG_CTL} promote"
RESTORE = """export PGOPTIONS=--synchronous_commit=local
    pg pg_dumpall -h /tmp {} | grep -v 'ROLE replicator' >/srv/all.sql
    pg psql -h /tmp -qf /srv/all.sql template1"""
TABLE_OF_0_3_0 = """DROP TABLE ocf_aws.heartbeat; CREATE TABLE ocf_aws.heartbeat AS
    SELECT 0::bigint AS time, 0::bigint AS granted, ''::text AS acknowledged;
    GRANT SELECT ON ocf_aws.heartbeat TO replicator"""
CIB = """<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0"
    have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config><cluster_property_set id="options">
      <nvpair id="fencing" name="stonith-enabled" value="false"/>
    </cluster_property_set></crm_config>
    <nodes><node id="1" uname="{0}"/></nodes><resources/><constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="{0}" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>"""
CLONE = """<clone id="db-clone">
  <meta_attributes id="meta"><nvpair id="promotable" name="promotable" value="true"/></meta_attributes>
  <primitive id="db" class="ocf" provider="aws" type="postgresql"/>
</clone>"""
ATTRD_UPDATER = r"""#!/bin/sh
node=$NODE
eval "set -- $(getopt -o '' -l name:,node:,update:,delete,private,query,all,refresh,output-as: -- "$@")"
while [ "$1" != -- ]; do
    case $1 in
    --name) name=$2 ;; --node) node=$2 ;; --update) action=$1 value=$2 ;; --delete | --query) action=$1 ;;
    esac
    shift
done
mkdir -p "/srv/attributes/$name" && cd "/srv/attributes/$name" || exit
case $action in
--update) echo "$value" >".$node" && mv ".$node" "$node" ;;
--delete) rm -f "$node" ;;
--query)
    [ -n "$(ls)" ] || exit 105
    echo '<pacemaker-result>'
    for node in *; do echo "<attribute host=\"$node\" value=\"$(cat "$node")\"/>"; done
    echo '</pacemaker-result>'
    ;;
esac
"""


@dataclass(frozen=True)
class Region(Node):
    other: str  # the address of the node in the other region

    @property
    def nodes(self):
        return f"{self.name}={self.address} off={self.lab.topology.member('client').enis[0].ip}"

    def attempt(self, script):
        tools = f"export CIB_file=/srv/cib.xml NODE={self.name} PATH=/srv/bin:$PATH"
        return super().attempt(f"{tools}\n{script}")

    def reset(self):
        self.sh(f"{self.agent('stop')} || true")
        super().reset()

    def set_up(self, **settings):
        self.reset()
        self.sh(f"mkdir -m 755 /srv/bin; echo '{CIB.format(self.name)}' >$CIB_file")
        install_text(self.lab, self.name, "/srv/bin/attrd_updater", "755", ATTRD_UPDATER)
        install_text(self.lab, self.name, "/srv/bin/crm_resource", "755", "#!/bin/sh\n")
        configure(self.lab, self.name, nodes=self.nodes, remote=self.other, step_s="1", **settings)
        self.sh(f"{SCRIPT} prepare; cibadmin --create --scope resources --xml-text '{CLONE}'")

    def agent(self, action):
        parameters = {
            "pgdata": DATA,
            "bindir": postgresql_version.programs(),
            "nodes": self.nodes,
            "remote_nodes": self.other,
            "copy_of": "db",
            "CRM_meta_interval": 5000,
        }
        assignments = (f"OCF_RESKEY_{name}='{value}'" for name, value in parameters.items())
        program = "/usr/lib/ocf/resource.d/aws/postgresql"
        return f"OCF_RESOURCE_INSTANCE=db-copy {' '.join(assignments)} {program} {action}"

    def watch(self):
        """Run a monitor, and return the state and the time that an earlier one has shown."""
        shown = f"cat /srv/attributes/aws-copy-db-copy/{self.name} || echo none 0 0"
        state, complete, _now = self.sh(f"{self.agent('monitor')}; {shown}").split()
        return state, int(complete)

    def wait_state(self, state):
        until(lambda: self.watch()[0] == state, SETTLE_S, f"{self.name} to be {state}", 0.5)

    def take_over(self):
        """Without a cluster the command gets as far as the grant."""
        assert "No database is promoted" in self.refusal(f"{SCRIPT} take-over --force")

    def has_ticket(self):
        return 'granted="true"' in self.sh("cibadmin --query")

    def become_active(self):
        self.set_up()
        self.sh(f"{PG_CTL} stop")
        self.sh(self.agent("start"))
        self.take_over()
        self.wait_state("member")
        self.sh(f"{PG_CTL} start; {PG_CTL} promote")

    def kill(self):
        self.sh(f"{PG_CTL} -m immediate stop")


@pytest.fixture(scope="module")
def nodes(agents):
    with Lab.running(lab_name("pgfacts"), agents=agents, with_cluster=False) as lab:
        first, second = (Node(lab, name) for name in ("n1", "n2"))
        yield Region(lab, "n1", second.address), Region(lab, "n2", first.address)


@pytest.fixture
def pair(nodes):
    active, copy = nodes
    copy.reset()
    active.become_active()
    copy.set_up(replica="yes")
    copy.sh(copy.agent("start"))
    wait_heartbeat(active, copy)
    return nodes


def wait_heartbeat(active, copy):
    """Wait until the copy has all that was written so far, and the active node knows it."""
    began = int(time.time())

    def has_arrived():
        states = active.watch()[0], copy.watch()[0]
        query = f'pg psql -h /tmp -Atc "SELECT certain > {began} FROM ocf_aws.heartbeat"'
        return states == ("sending", "following") and copy.attempt(query).stdout == "t\n"

    until(has_arrived, SETTLE_S, "the heartbeat", 0.5)


def test_heartbeat_survives(pair):
    active, copy = pair
    psql = 'pg psql -h /tmp -c "SET synchronous_commit = local; {}"'
    for change in (
        RESTORE.format(""),
        RESTORE.format("--clean"),
        RESTORE.format("--clean --no-privileges"),
        f"{psql.format(TABLE_OF_0_3_0)}; {RESTORE.format('')}",
        psql.format("DROP SCHEMA ocf_aws CASCADE"),
        psql.format("CREATE ROLE shop; ALTER TABLE ocf_aws.heartbeat OWNER TO shop"),
    ):
        active.sh(change)
        if "privileges" not in change:
            assert "The other region is active" in copy.refusal(f"{SCRIPT} take-over")
        wait_heartbeat(active, copy)
        assert copy.sql("SELECT count(*) FROM ocf_aws.heartbeat") == "1"
        owner = "SELECT tableowner FROM pg_tables WHERE schemaname = 'ocf_aws'"
        assert copy.sql(owner) == "postgres"
        assert (
            copy.sql("SELECT has_table_privilege('replicator', 'ocf_aws.heartbeat', 'SELECT')")
            == "t"
        )


def test_monitor_of_the_active_node_mostly_starts_no_program(pair):
    active, _copy = pair
    beat = "SELECT time FROM ocf_aws.heartbeat"

    def beats_without_tools():
        active.wait_state("sending")
        before = active.sql(beat)
        time.sleep(1)
        active.sh(f"PATH=/nonexistent {active.agent('monitor')}; sleep 1")
        return active.sql(beat) != before

    until(beats_without_tools, SETTLE_S, "a heartbeat without Pacemaker's tools")


def test_region_that_was_cut_off_shows_when_the_other_one_last_replicated(pair):
    active, copy = pair
    copy.sh(copy.agent("stop"))
    cut = time.time()

    def writes_later():
        state, _ = active.watch()
        return (
            state == "unprotected" and int(active.sql("SELECT time FROM ocf_aws.heartbeat")) > cut
        )

    until(writes_later, SETTLE_S, "a later heartbeat", 0.5)
    active.sh(f"crm_ticket --ticket db --revoke --force; {PG_CTL} stop")
    active.wait_state("cut-off")
    assert 0 < active.watch()[1] <= cut


def test_database_that_refuses_the_login_is_not_absent(pair):
    active, copy = pair
    active.sql("ALTER ROLE replicator NOLOGIN")
    active.sql("SELECT pg_terminate_backend(pid) FROM pg_stat_replication")
    copy.wait_state("behind")
    assert "does not say whether it is active" in copy.refusal(f"{SCRIPT} take-over --force")
    with pytest.raises(AssertionError, match="with replica: true"):
        copy.set_up()


def test_full_database_still_tells_its_role(pair):
    active, copy = pair
    with without_free_connection(active.lab, active.name):
        assert "The other region is active" in copy.refusal(f"{SCRIPT} take-over --force")


def leave_subtransactions_open(active, copy):
    open_subtransactions(active.lab, active.name)
    repeat_checkpoint(active.lab, active.name, copy.name)


def raise_max_connections(active, copy):
    active.sh(f"{PG_CTL} restart -o '-c max_connections=200'")

    def is_paused():
        states = active.watch()[0], copy.watch()[0]
        return states[0] == "sending" and copy.sql("SELECT pg_is_wal_replay_paused()") == "t"

    until(is_paused, SETTLE_S, "the pause", 0.5)
    assert "paused its replay" in active.refusal(f"{SCRIPT} release")


def fetch_half_a_segment(active, copy):
    """The source has failed over, and is lost while it sends the first segment of its timeline."""
    copy.kill()
    active.sh(f"{PG_CTL} -m immediate stop; {PROMOTE}")
    segment = active.sql("SELECT pg_walfile_name(pg_current_wal_lsn())")
    history = active.sh(f"cat {DATA}/pg_wal/{segment[:8]}.history")
    former = f"{int(segment[:8], 16) - 1:08X}{segment[8:]}"
    copy.sh(f"""cd {DATA}/pg_wal; printf '{history}' | pg tee {segment[:8]}.history
        pg dd if={former} of={segment} bs=8K count=2; pg truncate -s 16M {segment}""")


def go_back_to_older_data(active, copy):
    """The copy fetches the history of a timeline that it cannot follow, as it may connect once."""
    active.sh(f"{PG_CTL} -m immediate stop; rm -r {DATA}; mv /srv/old {DATA}; {PROMOTE}")
    history = active.sh(f"cat {DATA}/pg_wal/00000003.history")
    copy.sh(f"printf '{history}' | pg tee {DATA}/pg_wal/00000003.history")


@pytest.mark.parametrize(
    "story",
    [
        leave_subtransactions_open,
        raise_max_connections,
        fetch_half_a_segment,
        go_back_to_older_data,
    ],
)
def test_copy_that_would_not_open_as_a_standby_can_take_over(pair, story):
    active, copy = pair
    active.sh(f"{PG_CTL} stop; cp -a {DATA} /srv/old; {PG_CTL} start")
    active.sql("CREATE TABLE t AS SELECT 0 AS i")
    wait_heartbeat(active, copy)
    story(active, copy)
    active.kill()
    copy.take_over()
    copy.sh(f"{PG_CTL} start")
    assert copy.sql("SELECT i, pg_is_in_recovery() FROM t") == "0|t"


def test_copy_does_not_connect_to_another_history_of_its_source(pair):
    """The source goes back to a snapshot, and takes over with that."""
    active, copy = pair

    def attempts():
        lines = "grep -cE 'no password supplied|started streaming'"
        return int(copy.sh(f"cat /var/log/postgresql/* | {lines}"))

    active.sh(f"{PG_CTL} stop; cp -a {DATA} /srv/old; {PG_CTL} start")
    active.sql("CREATE TABLE t AS SELECT generate_series(1, 20000)")
    wait_heartbeat(active, copy)
    active.sh(f"crm_ticket --ticket db --revoke --force; {PG_CTL} -m immediate stop")
    active.sh(f"rm -r {DATA}; mv /srv/old {DATA}")
    active.wait_state("released")
    active.take_over()
    active.wait_state("member")
    active.sh(f"{PG_CTL} start; {PG_CTL} promote")
    before = attempts()
    until(lambda: attempts() > before, SETTLE_S, "an attempt to connect", 0.5)
    assert active.sql("TABLE pg_stat_replication") == ""
    copy.wait_state("kept")
    assert copy.sql("SELECT count(*) FROM t") == "20000"
    assert "they are erased" in copy.sh(f"{SCRIPT} discard")
    wait_heartbeat(active, copy)


def kill_after_grant(region):
    stand_in = '#!/bin/sh\n/usr/sbin/crm_ticket "$@"\nkill -KILL $PPID\n'
    install_text(region.lab, region.name, "/srv/bin/crm_ticket", "755", stand_in)
    region.refusal(f"{SCRIPT} take-over --force")
    region.sh("rm /srv/bin/crm_ticket")
    assert region.has_ticket()


def test_grant_that_cannot_serve_at_once_is_revoked(pair):
    active, copy = pair
    for change, reason in (("", "other region is active"), ("NO", "does not say whether")):
        active.sh(f"{PG_CTL} stop")
        kill_after_grant(copy)
        active.sh(f"{PG_CTL} start")
        active.sql(f"ALTER ROLE replicator {change}LOGIN")
        assert reason in copy.refusal(f"{SCRIPT} take-over")
        assert not copy.has_ticket()
    active.kill()
    kill_after_grant(copy)
    copy.sh(f"echo shared_preload_libraries=missing >>{DATA}/postgresql.conf")
    assert "is cancelled" in copy.refusal(f"{SCRIPT} take-over")
    assert not copy.has_ticket()


def test_region_with_newer_data_is_released_although_one_node_is_silent(pair):
    active, copy = pair
    copy.sh(copy.agent("stop"))
    active.sql("CREATE TABLE newer ()")
    active.sh(f"crm_ticket --ticket db --revoke --force; {PG_CTL} stop")
    active.wait_state("cut-off")
    # Nothing answers at this address of the lab either.
    wider = Region(copy.lab, copy.name, f"{copy.other} {copy.nodes.rpartition('=')[2]}")
    wider.sh(wider.agent("start"))
    wider.wait_state("released")


def test_copy_with_a_restored_tablespace_does_not_take_over(pair):
    active, copy = pair
    for node in pair:
        node.sh("install -d -o postgres /srv/space")
    active.sh("""export PGOPTIONS=--synchronous_commit=local
        pg psql -h /tmp -c "CREATE TABLESPACE space LOCATION '/srv/space'" """)
    wait_heartbeat(active, copy)
    wait_heartbeat(active, copy)
    copy.sh("sed -i s/vol-/vol-f/ /srv/postgresql-node/tablespace-volumes")
    copy.wait_state("unusable")
    assert "tablespace was restored" in copy.refusal(f"{SCRIPT} take-over --force")


def test_verbs_work_on_a_passive_node_without_its_cluster(pair):
    active, copy = pair
    alone = "unset CIB_file; ocf-aws"
    copy.sh("cp $CIB_file /var/lib/pacemaker/cib/cib.xml")
    try:
        assert "add --yes" in copy.refusal(f"{alone} discard db </dev/null")
        assert f"new copy of the database on {active.address}" in copy.sh(
            f"{alone} discard db --yes"
        )
        assert "the cluster compares" in copy.sh(f"{alone} rejoin db")
    finally:
        copy.sh("rm /var/lib/pacemaker/cib/cib.xml")


def test_advice_about_a_foreign_database_leads_to_a_copy(pair):
    active, copy = pair
    # The first region is set up anew while the second one is cut off.
    copy.sh(copy.agent("stop"))
    active.become_active()
    copy.sh(copy.agent("start"))
    copy.wait_state("kept")
    assert f"move {DATA} away" in copy.refusal(f"{SCRIPT} discard")
    copy.sh(f"mv {DATA} /srv/away; {SCRIPT} discard")
    wait_heartbeat(active, copy)


def test_begin_leaves_data_alone_that_has_served_under_0_3_0(pair):
    active, copy = pair
    active.kill()
    configure(copy.lab, copy.name, nodes=copy.nodes, remote=copy.other)
    # That version has not recorded each grant.
    copy.sh(f"sed -i 1q {LINEAGE}")
    assert copy.sh(f"{SCRIPT} is-new") == "no\n"
    assert copy.sh(f"{SCRIPT} begin").startswith("this region stays passive")


def findings(node):
    """Ask as instance-health does; see common/check/database.h."""
    parameters = {"pgdata": DATA, "bindir": postgresql_version.programs(), "nodes": node.nodes}
    pairs = "".join(
        f'<nvpair name="{name}" value="{value}"/>' for name, value in parameters.items()
    )
    settings = f'"postgresql"><instance_attributes>{pairs}</instance_attributes></primitive>'
    clone = CLONE.replace('"postgresql"/>', settings)
    request = f"""<check resource="db" node="{node.name}" due="1" ms="20000">
        <cib><configuration><nodes/><resources>{clone}</resources></configuration></cib></check>"""
    return node.sh(f"echo '{request}' | {SCRIPT} check")


@pytest.mark.parametrize(
    ("change", "place"),
    [
        ("sed -i /ocf-aws-5432/d /srv/postgresql-node/node.conf", "include_if_exists"),
        (f"echo primary_conninfo = host >>{DATA}/postgresql.auto.conf", "primary_conninfo in"),
        (f"sed -i '2i host all app all scram-sha256' {DATA}/pg_hba.conf", 'pg_hba.conf:2"'),
        (f"echo work_mem = 64 MB >>{DATA}/postgresql.auto.conf", "postgresql.auto.conf:"),
        (f"echo shared_buffers = 4gb >>{DATA}/postgresql.auto.conf", "postgresql.auto.conf:"),
        (f"echo include lost >>{DATA}/postgresql.auto.conf", "postgresql.auto.conf:"),
        (f"echo shared_preload_libraries = no >>{DATA}/postgresql.conf", "postgresql.conf:"),
    ],
    ids=["include", "conninfo", "rule", "syntax", "value", "lost-file", "library"],
)
def test_copy_tells_what_would_fail_its_takeover(pair, change, place):
    _active, copy = pair
    copy.watch()
    assert "copy-cannot-serve" not in findings(copy)
    copy.sh(change)
    until(lambda: copy.watch() and place in findings(copy), SETTLE_S, "the finding", 0.5)


def test_copy_finds_the_file_that_a_rule_names_in_the_data_directory(pair):
    _active, copy = pair
    copy.sh(f"sed -i '2i host all @admins all scram-sha-256' {DATA}/pg_hba.conf")
    until(lambda: copy.watch() and 'pg_hba.conf:2"' in findings(copy), SETTLE_S, "the finding", 0.5)
    copy.sh(f"echo app | pg tee {DATA}/admins")
    assert "copy-cannot-serve" not in findings(copy)


def test_node_that_was_lost_in_a_rewind_is_copied_from_the_other_region(pair):
    active, copy = pair
    active.kill()
    active.sh("pg touch /srv/postgresql-node/rewinding; crm_ticket --ticket db --revoke --force")
    copy.take_over()
    copy.wait_state("member")
    copy.sh(f"{PG_CTL} start; {PG_CTL} promote")
    active.wait_state("unusable")
    active.sh(f"{SCRIPT} discard")
    active.wait_state("following")


def test_copy_follows_a_region_that_promotes_without_renewing_its_record(pair):
    """Version 0.4.0 gets the record of an upgraded region by `discard`, and then takes over."""
    active, copy = pair
    lsn = active.sh(f"cut -f2 {DATA}/pg_wal/00000002.history").strip().split("/")[1]
    earlier = int(active.sh(f"tail -n 1 {LINEAGE}").split()[-1]) - 60
    active.sh(f"echo valid:{earlier}:osaka1:00000001-{lsn:0>16} | pg tee {DATA}/ocf-aws-promotion")
    copy.sh(copy.agent("stop"))
    active.sh(f"{PG_CTL} stop; {PROMOTE}")
    copy.sh(copy.agent("start"))
    copy.wait_state("following")
