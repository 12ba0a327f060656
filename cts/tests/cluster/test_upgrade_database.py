# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws upgrade` gives running databases on a disk the agent ocf:aws:postgresql.

The tests follow each other on one cluster. Namespaces have no DRBD, so the data is on n1 only,
and a Dummy stands for the file system. test_upgrade_machines.py has real disks and packages.
"""

import contextlib
import subprocess

import pytest
from harness import release, status, upgrading
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.postgresql_alone import Node
from harness.postgresql_version import programs
from harness.verbs import REFUSED, Verbs
from lab.state import until

pytestmark = pytest.mark.long

MAINTENANCE = ("crm_attribute", "--name", "maintenance-mode")
REAL, WRAPPER = {"psql": f"{programs()}/psql"}, {"psql": "/usr/libexec/ocf-aws/postgresql-query"}
IN_TMP, IN_RUN = {"socketdir": "/tmp"}, {"socketdir": "/run/postgresql"}
# As the template of 0.2.0 and `setup` of 0.3.0 and 0.4.0 have made them, and one of the user.
DATABASES = {
    "postgres": REAL | IN_TMP,
    "three-postgres": REAL | IN_TMP | {"pgport": "5433"},
    "four-postgres": WRAPPER | IN_RUN | {"pgport": "5434", "start_opt": "-k /run/postgresql"},
    "mine": REAL | IN_TMP | {"pgport": "5435"},
}
CONVERTED = [name for name in DATABASES if name != "mine"]
GROUP = """<group id="{name}-group">
  <primitive id="{name}-disk" class="ocf" provider="pacemaker" type="Dummy">
    <instance_attributes id="{name}-mount"><nvpair id="{name}-device" name="device" value="/dev/drbd0"/></instance_attributes>
  </primitive>
  <primitive id="{name}" class="ocf" provider="heartbeat" type="pgsql">
    <instance_attributes id="{name}-given">{pairs}</instance_attributes>
    <operations><op id="{name}-monitor" name="monitor" interval="20s"/></operations>
  </primitive>
</group>"""
CONFIGURATION = """<configuration><resources>{groups}
<clone id="health-clone"><primitive id="health" class="ocf" provider="aws" type="instance-health">
  <operations><op id="health-monitor" name="monitor" interval="10s"/></operations>
</primitive></clone></resources>
<constraints><rsc_location id="data" rsc-pattern="-group$" node="n2" score="-INFINITY"/></constraints>
<op_defaults><meta_attributes id="ops"><nvpair id="time" name="timeout" value="180s"/></meta_attributes></op_defaults>
</configuration>"""
WRITE = """while sleep 0.5; do echo 'INSERT INTO written DEFAULT VALUES;'; done |
    psql -Xq -h 127.0.0.1 -p $0 -U postgres -v ON_ERROR_STOP=1"""


def parameters(name):
    paths = {"pgctl": f"{programs()}/pg_ctl", "pgdata": f"/srv/{name}"}
    return paths | {"logfile": f"/srv/{name}/log"} | DATABASES[name]


def port(name):
    return DATABASES[name].get("pgport", "5432")


def sql(lab, name, query):
    psql = ["psql", "-XAt", "-h", "127.0.0.1", "-p", port(name), "-U", "postgres", "-c", query]
    return lab.exec("n1", *psql).stdout.strip()


def group(name):
    pairs = [
        f'<nvpair id="{name}-{key}" name="{key}" value="{value}"/>'
        for key, value in parameters(name).items()
    ]
    return GROUP.format(name=name, pairs="".join(pairs))


@pytest.fixture(scope="module")
def operator(agents):
    with logged_lab(lab_name("upgradedb"), agents=agents) as lab:
        for node in lab.topology.nodes:
            release.cover(lab, node, release.build(release.FIFTH) / "build")
        for name, given in DATABASES.items():
            Node(lab, "n1").sh(f"""install -d -o postgres /srv/{name}; cd /srv/{name}
                pg initdb --no-sync --auth=trust .
                printf '%s\\n' fsync=off port={port(name)} \
                    "unix_socket_directories='{given["socketdir"]}'" >>postgresql.conf""")
        text = CONFIGURATION.format(groups="".join(map(group, DATABASES)))
        lab.exec("n1", "cibadmin", "--modify", "--scope=configuration", "--xml-text", text)
        operator = Verbs(lab)
        for name in DATABASES:
            operator.active(name)
            sql(lab, name, "CREATE UNLOGGED TABLE written ()")
        yield operator


@contextlib.contextmanager
def writing(lab):
    """Each database has one session that writes. It must outlast the with statement."""

    def count(name):
        return int(sql(lab, name, "SELECT count(*) FROM written"))

    def wait_for_writes():
        before = {name: count(name) for name in DATABASES}
        until(lambda: all(count(n) > before[n] for n in before), status.SETTLE_S, "writes", 1)

    writers = [subprocess.Popen(lab.command("n1", "sh", "-c", WRITE, port(n))) for n in DATABASES]
    try:
        wait_for_writes()
        yield
        assert [writer.poll() for writer in writers] == [None] * len(writers)
        wait_for_writes()
    finally:
        for writer in writers:
            writer.kill()
            writer.wait()


def announce(operator, node, attribute):
    """Do what the script of a package does after its installation."""
    script = 'attrd_updater --private --name "$0" --update "$(ocf-aws --version)"'
    operator.run(node, "sh", "-c", script, attribute)


def change(operator, name, value):
    how = ["--set-parameter", name, f"--parameter-value={value}"] if value else ["-d", name]
    operator.run("n1", "crm_resource", "--resource", "four-postgres", *how)


def assert_refusals(operator):
    def refusal():
        before = operator.section("resources")
        said = operator.verb("n1", "upgrade", "--yes", code=REFUSED)
        assert operator.section("resources") == before
        return said

    assert "ocf-aws-postgresql: n2." in refusal()
    announce(operator, "n2", "aws-postgresql-version")
    change(operator, "start_opt", "-k /run/postgresql -c work_mem=1GB")
    change(operator, "monitor_password", "Tiger")
    said = refusal()
    assert ("parameters: start_opt monitor_password." in said, "Tiger" in said) == (True, False)
    change(operator, "start_opt", "")
    change(operator, "monitor_password", "")
    change(operator, "socketdir", "")
    assert "socketdir and pgdata" in refusal()
    for name in ("socketdir", "start_opt"):
        change(operator, name, DATABASES["four-postgres"][name])


def test_databases_are_converted_under_writers_although_the_command_is_killed(operator):
    lab = operator.lab
    with writing(lab), upgrading.undisturbed(lab):
        operator.run("n1", *MAINTENANCE, "--update", "true")
        for node in lab.topology.nodes:
            release.uncover(lab, node)
            announce(operator, node, "aws-version")
            operator.run(node, "ocf-aws", "hold-former-database")
        # The operator ends maintenance mode too early.
        operator.run("n1", *MAINTENANCE, "--delete")
        operator.run("n1", "crm_resource", "--wait")
        operator.run("n1", *MAINTENANCE, "--update", "true")
        assert status.ask(lab, "n1").finding("upgrade-needed")
        assert_refusals(operator)
        # This dies between the change of the agents and the removal of the old parameters.
        hook = '[ "$1" != --delete-all ] || ! echo "$@" | grep -q upgrade-remove || kill -KILL $PPID $$'
        Node(lab, "n1").sh(f"""mkdir /srv/hook; cat >/srv/hook/cibadmin <<'END'
#!/bin/sh
{hook}
PATH=${{PATH#*:}} exec cibadmin "$@"
END
chmod 755 /srv/hook/cibadmin; ! PATH=/srv/hook:$PATH ocf-aws upgrade --yes""")
        assert 'name="pgctl"' in operator.section("resources")
        status.wait_for(lab, "n2", "upgrade-unfinished")
        assert "will do this" not in operator.verb("n2", "upgrade", "--yes")
        operator.run("n1", *MAINTENANCE, "--delete")
    assert "maintenance" not in operator.section("resources")
    assert "ocf-aws-upgrade" not in operator.section("configuration")
    assert "upgrade-needed" not in status.ask(lab, "n1").problems


@pytest.mark.parametrize("name", DATABASES)
def test_parameters_are_those_of_the_new_agent(operator, name):
    resource = upgrading.cib(operator.lab, "n1").find(f".//primitive[@id='{name}']")
    found = {pair.get("name"): pair.get("value") for pair in resource.iter("nvpair")}
    wanted = parameters(name)
    if name in CONVERTED:
        wanted = {key: wanted[key] for key in wanted.keys() - {"pgctl", "psql", "start_opt"}}
        wanted["bindir"] = programs()
    assert (resource.get("provider") == "aws", found) == (name in CONVERTED, wanted)


@pytest.mark.parametrize("name", CONVERTED)
def test_new_agent_restarts_the_database_cleanly(operator, name):
    lab, started = operator.lab, "SELECT pg_postmaster_start_time()"
    before = sql(lab, name, started)
    operator.run("n1", "crm_resource", "--restart", "--resource", name)
    assert sql(lab, name, started) != before
    assert sql(lab, name, "SELECT count(*) > 0 FROM written") == "t"
    assert sql(lab, name, "SHOW unix_socket_directories") == DATABASES[name]["socketdir"]
