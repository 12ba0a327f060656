# SPDX-License-Identifier: GPL-2.0-or-later
"""The question of a node to real servers: what it finds, and what it leaves in their logs."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from harness.lab_names import lab_name
from lab.handle import Lab
from lab.state import until

ASK = str(BUILD / "tests" / "tool_ask")
SERVER, ASKER = "10.0.2.10", "10.0.4.10"
WAIT_S = 120


@pytest.fixture(scope="module")
def lab(agents: Path) -> Iterator[Lab]:
    with Lab.running(lab_name("asking"), with_cluster=False, agents=agents) as lab:
        yield lab


def sh(lab: Lab, script: str) -> str:
    return lab.exec("n1", "sh", "-ec", script, timeout_s=WAIT_S).stdout


def ask(lab: Lab, protocol: str, port: int, *more: str) -> str:
    return lab.exec("n2", ASK, protocol, SERVER, str(port), *more).stdout.strip()


@pytest.mark.parametrize(
    ("verdict", "expected"),
    [
        ("accept", "refused"),
        ("reject with tcp reset", "refused"),
        ("reject", "silent"),
        ("reject with icmpx admin-prohibited", "silent"),
    ],
)
def test_firewall_is_told_from_a_free_port(lab: Lab, verdict: str, expected: str) -> None:
    chain = "add chain inet own in { type filter hook input priority 0; }"
    sh(lab, f"nft 'add table inet own; {chain}; add rule inet own in tcp dport 9000 {verdict}'")
    found = ask(lab, "tcp", 9000)
    sh(lab, "nft delete table inet own")
    assert found == expected


def test_postgresql(lab: Lab) -> None:
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    as_postgres = f"cd /; runuser -u postgres -- {programs}"
    control = f"{as_postgres}/pg_ctl -w -D /srv/pg -l /srv/pg/log"

    def admit(method: str) -> None:
        sh(lab, f"echo 'host all all {ASKER}/32 {method}' >/srv/pg/pg_hba.conf")
        sh(lab, f"{control} -o '-k /tmp -h {SERVER}' restart; : >/srv/pg/log")

    def log() -> str:
        """A stop waits for the processes that may still write."""
        sh(lab, f"{control} -m smart stop")
        return sh(lab, "grep -Ev 'shut|checkpoint|background worker' /srv/pg/log || true")

    sh(lab, f"install -d -o postgres /srv/pg; {as_postgres}/initdb --no-sync /srv/pg")
    for method in ("scram-sha-256", "md5", "password"):
        admit(method)
        assert (ask(lab, "postgresql", 5432), log()) == ("answered", "")
    for method in ("reject", "trust"):
        admit(method)
        assert ask(lab, "postgresql", 5432) == "answered rejects-login"
        admit(method)
        assert (ask(lab, "postgresql", 5432, "avoid-login"), log()) == ("answered", "")


@pytest.mark.long
@pytest.mark.manual
def test_mariadb_blocks_no_host(lab: Lab) -> None:
    """MariaDB counts errors only for hosts whose names it resolves."""
    server = "--no-defaults --datadir=/srv/my --socket=/tmp/my --user=root --max-connect-errors=2"
    sql = "mariadb --no-defaults --socket=/tmp/my -N -e"
    sh(lab, f"mariadb-install-db {server} --skip-test-db")
    sh(lab, f"setsid mariadbd {server} >/srv/my.log 2>&1 </dev/null &")
    until(lambda: sh(lab, f"{sql} 'SELECT 1' || true"), WAIT_S, "MariaDB", 1)
    sh(lab, f"""{sql} "CREATE USER app@'%' IDENTIFIED BY 'secret'" """)

    def login() -> str:
        client = ["mariadb", "--no-defaults", "-h", SERVER, "-uapp", "-psecret", "-Ne", "SELECT 1"]
        done = lab.exec("n2", *client, check=False)
        return done.stdout + done.stderr

    assert {ask(lab, "mariadb", 3306) for _ in range(10)} == {"answered"}
    assert login() == "1\n"
    assert {ask(lab, "tcp", 3306) for _ in range(10)} == {"answered"}
    assert "is blocked" in login()
