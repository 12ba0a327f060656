# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL on two nodes: no acknowledged commit is lost, whatever happens to the nodes.

The ready configuration is postgresql-two-nodes.xml. A client writes all the time. The cases
follow each other in one lab, and each ends with two databases that replicate. A node that loses its
power loses what it has not synced.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import postgresql_two_nodes as two_nodes
from harness import status
from harness.clusters import failures, wait_all_online
from harness.lab_names import lab_name
from harness.postgresql_two_nodes import CASES
from harness.replicated_postgresql import (
    SETTLE_S,
    Writer,
    active_node,
    sql,
    stalled,
    until_it_boots,
    wait_healthy,
    wait_reason,
    written_cluster,
)
from harness.volumes import needs_volumes
from lab import volume
from lab.handle import Lab
from lab.state import until

Cluster = tuple[Lab, Writer]


@pytest.fixture(scope="module")
def cluster(agents: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    record = tmp_path_factory.mktemp("client") / "client.jsonl"
    options = {"agents": agents, "volumes": volume.KINDS}
    with written_cluster(lab_name("pgtwo"), 2, record, **options) as running:
        yield running


@pytest.mark.basic
def test_standby_takes_over_from_a_killed_node(agents: Path, tmp_path: Path) -> None:
    """This is the short run, without volumes. The killed node comes back as the standby."""
    record = tmp_path / "client.jsonl"
    with written_cluster(lab_name("pgkilled"), 2, record, agents=agents) as (_lab, writer):
        result = writer.observe("active node killed")
    assert result.lost == []
    assert (result.victim, result.heir) == ("n1", "n2")


@pytest.mark.long
@needs_volumes
@pytest.mark.parametrize("name", CASES)
def test_no_acknowledged_commit_is_lost(cluster: Cluster, name: str) -> None:
    _lab, writer = cluster
    case = CASES[name]
    result = writer.observe(name, case.fault, case.fails_over)
    print(result)
    assert result.lost == []
    assert case.fails_over in (None, result.heir != result.victim)


@pytest.mark.long
@needs_volumes
def test_lone_database_starts_again_after_a_crash(cluster: Cluster) -> None:

    def crash_alone(lab: Lab, active: str, others: list[str]) -> None:
        (standby,) = others
        lab.exec(standby, "crm_standby", "--update", "on")
        two_nodes.wait_alone(lab, active)
        lab.exec(active, "sh", "-ec", "kill -QUIT $(head -n 1 /srv/postgresql/postmaster.pid)")
        until(lambda: failures(lab), SETTLE_S, "the cluster to notice the crash", 0.5)
        cluster[1].wait_served_by(active)
        lab.exec(standby, "crm_standby", "--delete")

    result = cluster[1].observe("crash of the lone database", crash_alone, fails_over=False)
    assert result.lost == []
    assert result.heir == result.victim


@pytest.mark.long
@needs_volumes
def test_data_of_an_interrupted_rewind_is_copied_again(cluster: Cluster) -> None:
    """pg_rewind does not finish. The node remembers that, also after a power loss. A pg_rewind that
    fails before its first change leaves the data usable.
    """

    def rejoin(lab: Lab, node: str) -> str:
        return lab.exec(node, "ocf-aws", "rejoin", "db", check=False, timeout_s=SETTLE_S).stderr

    def interrupt(lab: Lab, active: str, others: list[str]) -> None:
        (heir,) = others
        # The standby misses the last records, so this database needs a rewind.
        with stalled(lab, heir):
            lab.exec(active, "pcs", "node", "standby", active, "--wait")
        until(lambda: active_node(lab) == heir, SETTLE_S, f"{heir} to be promoted", 1)
        # pg_rewind reads the files of the active database with this function.
        grant = "EXECUTE ON FUNCTION pg_stat_file(text, boolean)"
        sql(lab, heir, f"REVOKE {grant} FROM replicator")
        lab.exec(active, "pcs", "node", "unstandby", active)
        wait_reason(lab, active, "ocf-aws rejoin")
        lab.exec(active, "chmod", "400", "/srv/postgresql/pg_xact/0000")
        sql(lab, heir, f"GRANT {grant} TO replicator")
        assert "could not open target file" in rejoin(lab, active)
        with until_it_boots(lab, active):
            lab.kill(active)
        wait_all_online(lab)
        status.wait_for(lab, heir, "database-unfinished")
        assert "has not finished" in rejoin(lab, active)
        two_nodes.follow(lab, active, "Copy the database again")

    result = cluster[1].observe("interrupted rewind", interrupt)
    assert result.lost == []


@pytest.mark.long
@needs_volumes
def test_operator_can_give_up_the_commits_of_a_node_that_is_lost(cluster: Cluster) -> None:
    """If that node returns after all, its commits are not rewound. This is the last test of the
    cluster, because the client's rows are incomplete afterwards.
    """
    lab, writer = cluster
    active = wait_healthy(lab)
    (standby,) = set(lab.topology.nodes) - {active}
    two_nodes.lose_standby_then_active(lab, active, standby)
    two_nodes.boot_alone(lab, standby)
    with until_it_boots(lab, active):
        two_nodes.unblock_quorum(lab, standby)
    lab.kill(active)
    two_nodes.follow(lab, standby, "A node is lost for good")
    writer.wait_served_by(standby)

    two_nodes.switch(lab, active, "on")
    wait_reason(lab, active, "commits that the active database lacks")
    two_nodes.follow(lab, active, "Copy the database again")
    assert wait_healthy(lab) == standby
