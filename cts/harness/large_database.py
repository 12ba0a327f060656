# SPDX-License-Identifier: GPL-2.0-or-later
"""A replicated database with much data and spare WAL.

The segments have 1 MB instead of 16 MB. max_wal_size = 32GB leaves as many of the usual size.
"""

from lab.handle import Lab
from lab.state import LabError, until

from harness import postgresql_version, replicated_postgresql
from harness.replicated_postgresql import sql, wait_healthy

SEGMENTS, SIZE_MB = 2000, 2048
DESCRIPTION = "2 GB and 2,000 spare segments"
_SOURCE = "/srv/small-segments"
_KEPT = 64
_LIMIT_S = 1800
_AS_POSTGRES = "runuser -u postgres -- env --chdir=/"
# Each row fills a page of 8 kB.
_TABLE = """CREATE TABLE IF NOT EXISTS ballast (t text) WITH (autovacuum_enabled = off);
    ALTER TABLE ballast ALTER t SET STORAGE PLAIN"""
_MEGABYTE = "INSERT INTO ballast SELECT repeat('x', 7000) FROM generate_series(1, 128)"


def prepare(lab: Lab) -> None:
    """Prepare an empty database that keeps its segments for reuse."""
    script = f"""
        install -d -o postgres -g postgres -m 700 {_SOURCE}
        {_AS_POSTGRES} {postgresql_version.programs()}/initdb -D {_SOURCE} --wal-segsize=1
        printf '%s\\n' min_wal_size={2 * SEGMENTS}MB max_wal_size={4 * SEGMENTS}MB \\
            checkpoint_timeout=1h >>{_SOURCE}/postgresql.conf
        echo 'host all app all scram-sha-256' >>{_SOURCE}/pg_hba.conf
    """
    lab.exec(next(iter(lab.topology.nodes)), "sh", "-ec", script)
    replicated_postgresql.prepare(lab, **{"import": _SOURCE})


def _repeat(lab: Lab, node: str, query: str, times: int = 1) -> None:
    script = f'yes "$0;" | head -n {times} | {_AS_POSTGRES} psql -h /tmp -qv ON_ERROR_STOP=1'
    lab.exec(node, "sh", "-ec", script, query, timeout_s=_LIMIT_S)


def _wait_replayed(lab: Lab, active: str) -> None:
    lsn = sql(lab, active, "SELECT pg_current_wal_flush_lsn()").strip()
    query = f"SELECT count(*) + 1 FROM pg_stat_replication WHERE replay_lsn >= '{lsn}'"
    until(
        lambda: int(sql(lab, active, query)) == len(lab.topology.nodes), _LIMIT_S, "the replay", 1
    )


def fill(lab: Lab, active: str, after_each_mb: str = "") -> int:
    """Add the data if it is missing. Returns how many MB that were."""
    sql(lab, active, _TABLE)
    missing_mb = SIZE_MB - int(sql(lab, active, "SELECT pg_relation_size('ballast') >> 20"))
    _repeat(lab, active, f"{_MEGABYTE}; {after_each_mb}", missing_mb)
    _wait_replayed(lab, active)
    return missing_mb


def grow(lab: Lab) -> int:
    """Add the data if it is missing, and the spare segments, which each promotion removes.
    Returns the lowest number of spare segments on a node.
    """
    active = wait_healthy(lab)
    nodes = sorted(lab.topology.nodes, key=lambda node: node != active)
    missing_mb = fill(lab, active, "SELECT pg_switch_wal()")
    empty = "SELECT pg_logical_emit_message(true, '', ''); SELECT pg_switch_wal()"
    _repeat(lab, active, empty, SEGMENTS + 2 * _KEPT - missing_mb)
    for node in nodes:
        sql(lab, node, f"ALTER SYSTEM SET wal_keep_size = '{_KEPT}MB'")
        sql(lab, node, "SELECT pg_reload_conf()")
        _wait_replayed(lab, active)
        _repeat(lab, node, "CHECKPOINT")
    current = sql(lab, active, "SELECT pg_walfile_name(pg_current_wal_lsn())").strip()
    query = f"SELECT count(*) FROM pg_ls_waldir() WHERE name > '{current}'"
    spare = min(int(sql(lab, node, query)) for node in nodes)
    if spare < SEGMENTS:
        raise LabError(f"a node has only {spare} spare segments instead of {SEGMENTS}")
    return spare
