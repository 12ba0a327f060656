# SPDX-License-Identifier: GPL-2.0-or-later
"""`postgresql check` with a database that the agent of another project replicates."""

import xml.etree.ElementTree as ET
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from lab.handle import Lab

pytestmark = pytest.mark.long

# As in Debian's layout, the directory that PAF calls pgdata has no pid file.
AGENTS = {
    "pgsql": {"pgdata": "/srv/own", "pgport": "5433", "pgdba": "nobody", "socketdir": "/tmp"},
    "pgsqlms": {"pgdata": "/etc", "pgport": "5433", "system_user": "nobody"},
}
START = """
install -d -o nobody /srv/own
runuser -u nobody -- initdb --no-sync --auth=peer /srv/own
printf '%s\\n' 'port = 5433' "unix_socket_directories = '/tmp'" >>/srv/own/postgresql.conf
runuser -u nobody -- pg_ctl -D /srv/own -l /srv/own/log start
"""


@pytest.fixture(scope="module")
def node(agents: Path) -> Iterator[Node]:
    with Lab.running(lab_name("pgchecks"), agents=agents, with_cluster=False) as lab:
        Node(lab, "n1").sh(START)
        yield Node(lab, "n1")


def run_sql(node: Node, *statements: str) -> None:
    options = " ".join(f'-c "{statement}"' for statement in statements)
    node.sh(f"runuser -u nobody -- psql -h /tmp -p 5433 -v ON_ERROR_STOP=1 {options} postgres")


def check(node: Node, agent: str, **changes: str) -> list[dict[str, str]]:
    """Ask as instance-health does; see common/check/database.h."""
    pairs = "".join(
        f'<nvpair name="{name}" value="{value}"/>'
        for name, value in (AGENTS[agent] | changes).items()
    )
    request = f"""<check resource="own" node="n1" due="1" ms="20000"><cib><configuration>
        <nodes><node uname="n1"/><node uname="n2"/></nodes><resources><clone id="own-clone">
        <meta_attributes><nvpair name="promotable" value="true"/></meta_attributes>
        <primitive id="own" class="ocf" provider="heartbeat" type="{agent}">
        <instance_attributes>{pairs}</instance_attributes>
        </primitive></clone></resources></configuration></cib></check>"""
    return [one.attrib for one in ET.fromstring(node.sh(f"echo '{request}' | $0 check"))]


def problems(found: list[dict[str, str]]) -> set[str]:
    return {one["id"] for one in found} - {"fact", "passed", "socket-unprotected"}


@pytest.mark.parametrize("agent", AGENTS)
def test_facts_are_listed_without_a_line_in_the_log(node: Node, agent: str) -> None:
    log = node.sh("cat /srv/own/log")
    found = check(node, agent)
    assert problems(found) == {"standby-not-replicating"}
    facts = {(one["kind"], one["name"]): one for one in found if one["id"] == "fact"}
    assert facts["database-role", "role"]["value"] == "active"
    assert facts["database-setting", "port"]["next"] == "5433"
    assert facts["database-loss", "end"].get("error", "") == ""
    assert int(facts["database-times", "changed"]["loaded"]) > 0
    assert {one["method"] for (kind, _), one in facts.items() if kind == "database-rule"} == {
        "peer",
        "ident",
    }
    assert node.sh("cat /srv/own/log") == log


def test_commits_that_wait_are_reported(node: Node) -> None:
    reload = "SELECT pg_reload_conf()"
    run_sql(node, "ALTER SYSTEM SET synchronous_standby_names = n2", reload)
    try:
        assert "commits-wait" in problems(check(node, "pgsql"))
    finally:
        run_sql(node, "ALTER SYSTEM RESET ALL", reload)


def test_socket_of_another_user_is_not_trusted(node: Node) -> None:
    found = check(node, "pgsql", pgdba="postgres")
    assert problems(found) == {"database-not-asked", "database-not-checked"}
    assert "requirepeer" in found[-1]["error"]
