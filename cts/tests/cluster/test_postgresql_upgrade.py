# SPDX-License-Identifier: GPL-2.0-or-later
"""A database that an earlier version has set up is upgraded while a client writes."""

from pathlib import Path

import pytest
from harness import postgresql_copies, release, status, upgrading
from harness.clusters import failures
from harness.lab_names import lab_name
from harness.postgresql_two_nodes import switch_over
from harness.replicated_postgresql import (
    SETTLE_S,
    load,
    prepare,
    sql,
    three_zones,
    wait_healthy,
    without_free_connection,
    writing,
)
from harness.verbs import REFUSED, Verbs
from lab.handle import Lab
from lab.state import until

REVIEWED = "/run/ocf-aws-postgresql.reviewed"


def upgrade(lab: Lab, node: str) -> None:
    """Uncover the present programs, and wait for their first monitor."""

    def has(path: str) -> bool:
        return lab.exec(node, "test", "-s", path, check=False).returncode == 0

    started = sql(lab, node, "SELECT pg_postmaster_start_time()")
    assert not has(REVIEWED)
    release.uncover(lab, node)
    until(lambda: has(REVIEWED) and has("/srv/postgresql-node/volumes"), SETTLE_S, "a monitor", 1)
    assert sql(lab, node, "SELECT pg_postmaster_start_time()") == started


def wait_monitors(lab: Lab, node: str) -> None:
    """Wait until the database has refused more connections than two monitors ask for."""
    count = "cat /var/log/postgresql/*.log | grep -c 'too many clients'"

    def refusals() -> int:
        return int(lab.exec(node, "sh", "-c", count).stdout)

    enough = refusals() + 15
    until(lambda: refusals() > enough or failures(lab), SETTLE_S, "monitors", 1)


@pytest.mark.long
@pytest.mark.parametrize("commit", [release.FOURTH, release.FIFTH], ids=["0.3.0", "0.4.0"])
def test_two_nodes_fail_over_after_the_upgrade(agents: Path, tmp_path: Path, commit: str) -> None:
    released = release.build(commit) / "build"
    with three_zones(lab_name("pgupgrade2"), 2, agents=agents) as lab:
        for node in lab.topology.nodes:
            release.cover(lab, node, released)
        prepare(lab)
        load(lab, released / "scenarios")
        with writing(lab, tmp_path / "client.jsonl") as writer:
            first = wait_healthy(lab)
            (second,) = (node for node in lab.topology.nodes if node != first)
            upgrade(lab, second)
            # The last release takes over from this one, and the other way round.
            for heir in (second, first) if commit == release.ALL[-1] else ():
                result = writer.observe("switchover", switch_over)
                assert (result.heir, result.lost) == (heir, [])
            upgrade(lab, first)
            writer.wait_write()
            with without_free_connection(lab, first):
                wait_monitors(lab, first)
            assert (wait_healthy(lab), failures(lab)) == (first, [])
            assert writer.observe("active node killed").lost == []


def set_up_three(lab: Lab, commit: str, directory: Path) -> None:
    if commit == release.THIRD:
        postgresql_copies.prepare_with_copies(lab, postgresql_copies.extract(directory))
        load(lab, directory)
        return
    released = release.build(commit) / "build"
    for node in lab.topology.nodes:
        release.cover(lab, node, released)
    prepare(lab)
    load(lab, released / "scenarios")


def install(lab: Lab, commit: str, node: str) -> None:
    """Do what the two packages do."""
    if commit != release.THIRD:
        release.uncover(lab, node)
    announce = 'attrd_updater --private --name $0 --update "$(ocf-aws --version)"'
    for name in ("aws-version", "aws-postgresql-version"):
        lab.exec(node, "sh", "-ec", announce, name)


@pytest.mark.long
@pytest.mark.parametrize("commit", release.ALL[2:], ids=["0.2.0", "0.3.0", "0.4.0"])
def test_three_nodes_leave_paf_without_a_restart(agents: Path, tmp_path: Path, commit: str) -> None:
    maintenance = ["crm_attribute", "--name", "maintenance-mode"]
    with three_zones(lab_name("pgupgrade3"), 3, agents=agents) as lab:
        set_up_three(lab, commit, tmp_path)
        operator, (first, *others) = Verbs(lab), lab.topology.nodes

        def start_times() -> list[str]:
            return [sql(lab, node, "SELECT pg_postmaster_start_time()") for node in operator.nodes]

        with writing(lab, tmp_path / "client.jsonl") as writer:
            writer.wait_served_by(first)
            started = start_times()
            with upgrading.undisturbed(lab):
                lab.exec(first, *maintenance, "--update", "true")
                lab.exec(first, "crm_resource", "--wait")
                for node in operator.nodes:
                    install(lab, commit, node)
                assert "ocf-aws upgrade" in operator.verb(first, "repair", "db", code=REFUSED)
                assert " ".join(others) in operator.verb(first, "upgrade", "--yes")
                # The operator has overlooked that, and the old agent must stay idle.
                lab.exec(first, *maintenance, "--delete")
                assert "upgrade-needed" in status.ask(lab, first).problems
                for node in others:
                    assert "will do this" not in operator.verb(node, "upgrade", "--yes")
                    sql(lab, node, "SELECT pg_reload_conf()")
                    writer.wait_write()
            assert (wait_healthy(lab), start_times()) == (first, started)
            assert "Nothing is left" in operator.verb(first, "upgrade", "--dry-run")
            configuration = operator.section("configuration")
            for gone in ("pgsqlms", "postgresql-bin", "master-db", "demote-then", "convert"):
                assert gone not in configuration
            for node in operator.nodes:
                left = "ls /srv /etc/systemd/system/corosync.service.d; rm -f /srv/*.sh"
                names = lab.exec(node, "sh", "-c", left).stdout.split()
                assert not {"postgresql-bin", "postgresql.conf"} & set(names)

            assert writer.observe("active node killed").lost == []
            for node in others:
                operator.reboot(node)
                writer.wait_served_by(wait_healthy(lab))
            assert writer.observe("planned move").lost == []
