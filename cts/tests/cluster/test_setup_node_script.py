# SPDX-License-Identifier: GPL-2.0-or-later
"""What node.sh does on systems that the lab lacks: with PGDG's units, and with SELinux.

The cluster and PostgreSQL are real. systemctl and the tools of SELinux are stand-ins that record their calls, so
these tests show what the scripts ask for and when, but not that a policy then allows the service to run.
"""

import re

import pytest
from harness.lab_names import lab_name
from harness.setup import draw, formed
from lab.topology import SCENARIOS

CALLS = "/run/test/calls"
REPLICATION = "--service postgresql --data replication"
OLD_DATA = "/srv/old"
KEEPALIVE = "net.ipv4.tcp_keepalive_time"
# /run/test/units has a line "UNIT PID" for each unit. A unit with the PID 0 is only enabled.
SYSTEMCTL = """
for unit; do :; done
case $* in
list-units*) awk '$2 != 0 { print $1 ".service loaded active running A server" }' /run/test/units ;;
list-unit-files*) awk '{ print $1 ".service enabled disabled" }' /run/test/units ;;
*MainPID*) awk -v unit="$unit" '$1 == unit { pid = $2 } END { print pid + 0 }' /run/test/units ;;
*LoadState*) if grep -q "^$unit " /run/test/units; then echo loaded; else echo not-found; fi ;;
is-*) exit 1 ;;
disable* | stop*) echo "systemctl $*" >>/run/test/calls ;;
esac
"""
SELINUX = {
    "selinuxenabled": "true",
    "matchpathcon": """case $2 in /var/log/postgresql) type=postgresql_log_t ;; *) type=var_t ;; esac
        echo "system_u:object_r:$type:s0" """,
    "semanage": """case $2 in
        --list) cat /run/test/rules ;;
        --add) printf '%s  all files  system_u:object_r:%s:s0\\n' "$5" "$4" >>/run/test/rules ;;
        esac""",
    # A new file inherits the label of its directory, so those with data must be labelled again.
    "restorecon": """for path; do
        [ ! -e "$path" ] || echo "restorecon $path$([ ! -e "$path/PG_VERSION" ] || echo ' with data')"
        done >>/run/test/calls""",
}
RESET = """
for data in /srv/old /srv/postgresql; do
    [ ! -e $data/postmaster.pid ] || runuser -u postgres -- "$0/pg_ctl" -D $data -m immediate stop
done
rm -rf /run/test /srv/* /tmp/.s.PGSQL.* /etc/ocf-aws/*
mkdir -p /run/test/bin
truncate --size=0 /run/test/calls /run/test/units /run/test/rules
"""


class Node:
    """The first node of a cluster without resources."""

    def __init__(self, lab):
        self.lab, self.name = lab, next(iter(lab.topology.nodes))
        self.programs = self.sh("ls -d /usr/lib/postgresql/*/bin | sort -V | tail -n 1").strip()

    def sh(self, script, *arguments):
        return self.lab.exec(self.name, "sh", "-ec", f"cd /; {script}", *arguments).stdout

    def install(self, name, script):
        self.sh(
            'printf "#!/bin/sh\\n%s\\n" "$1" | install /dev/stdin "/run/test/bin/$0"', name, script
        )

    def start_unit(self, unit):
        """Start a database that has a table, as the main process of a unit."""
        self.sh(f"""install -d -o postgres {OLD_DATA}
            runuser -u postgres -- sh -ec '{self.programs}/initdb -N {OLD_DATA}
                {self.programs}/pg_ctl -D {OLD_DATA} -l {OLD_DATA}/log -o "-k /tmp" start
                {self.programs}/psql -h /tmp -c "CREATE TABLE t (n int)"'
            echo "{unit} $(head -n 1 {OLD_DATA}/postmaster.pid)" >>/run/test/units""")

    def prepare(self, options):
        """Run `setup`, and then its node.sh."""
        self.sh(f"cd /run/test; ocf-aws setup --name db --ip 10.1.0.10 {options}")
        script = "PATH=/run/test/bin:$PATH sh /run/test/db/node.sh"
        return self.lab.exec(self.name, "sh", "-c", script, check=False)

    def calls(self):
        return self.sh(f"cat {CALLS}").splitlines()

    def assert_refuses(self, options, message):
        done = self.prepare(options)
        assert message in done.stderr
        assert done.returncode == 1
        assert self.calls() == []
        assert self.sh("ls -A /etc/ocf-aws") == ""


@pytest.fixture(scope="module")
def first(agents):
    with formed(lab_name("nodesh"), SCENARIOS["textbook"](2), draw(), agents=agents) as lab:
        yield Node(lab)


@pytest.fixture
def node(first):
    first.sh(RESET, first.programs)
    first.install("systemctl", SYSTEMCTL)
    return first


@pytest.mark.parametrize("unit", ["postgresql", "postgresql-17", "postgresql@17-main"])
def test_unit_with_data_keeps_running(node, unit):
    node.start_unit(unit)
    node.assert_refuses(REPLICATION, f"the unit {unit} serves {OLD_DATA}, and keeps running")


def test_only_units_of_the_service_are_left_to_the_cluster(node):
    node.sh("printf '%s 0\\n' postgresql-17 postgresql-exporter mariadb >/run/test/units")
    done = node.prepare(REPLICATION)
    assert done.returncode == 0, done.stderr
    assert node.calls() == ["systemctl disable postgresql-17", "systemctl stop postgresql-17"]


@pytest.mark.parametrize("version", [13, 14])
def test_old_postgresql_is_refused_before_any_change(node, version):
    node.sh("echo postgresql 0 >/run/test/units")
    node.install("pg_ctl", f"echo 'pg_ctl (PostgreSQL) {version}.9'")
    node.assert_refuses(f"{REPLICATION} --programs /run/test/bin", f"has PostgreSQL {version}, but")


def test_import_of_another_version_is_refused_before_any_change(node):
    node.start_unit("postgresql")
    node.sh(f"echo 14 >{OLD_DATA}/PG_VERSION")
    done = node.prepare(f"{REPLICATION} --import {OLD_DATA}")
    node.sh(f"cp {OLD_DATA}/base/1/PG_VERSION {OLD_DATA}")
    assert "is of PostgreSQL 14" in done.stderr
    assert node.calls() == []


def test_idle_connection_of_a_database_gets_keepalives(node):
    """All services have this step, and the script for nginx is the fastest."""
    node.sh(f"rm -f /etc/sysctl.d/ocf-aws*; sysctl {KEEPALIVE}=7200")
    done = node.prepare("--service nginx")
    assert done.returncode == 0, done.stderr
    assert node.sh("cat /etc/sysctl.d/*.conf") == f"{KEEPALIVE}=60\n"
    node.start_unit("postgresql")
    # Until the client has acknowledged the greeting, ss shows another timer.
    timer = "until ss -Hto state established sport 5432 | grep keepalive; do sleep 0.1; done"
    shown = node.sh(f"{node.programs}/psql -h 127.0.0.1 -U postgres -c '\\! {timer}'")
    assert not re.search(r"keepalive,([2-9]|\d\d+)min", shown) and "keepalive," in shown


def test_short_keepalive_time_stays(node):
    node.sh(f"rm -f /etc/sysctl.d/ocf-aws*; sysctl {KEEPALIVE}=10")
    done = node.prepare("--service nginx")
    assert done.returncode == 0, done.stderr
    assert node.sh(f"ls /etc/sysctl.d; sysctl --values {KEEPALIVE}") == "10\n"


def rules(node):
    return dict(
        re.findall(r"^(\S+)\(/\.\*\)\? .*:(\w+):s0$", node.sh("cat /run/test/rules"), re.MULTILINE)
    )


def enable_selinux(node):
    for name, script in SELINUX.items():
        node.install(name, script)


def test_replicated_database_is_labelled_once_it_has_its_name(node):
    enable_selinux(node)
    directories = ["/srv/postgresql", "/srv/postgresql-node", "/srv/postgresql-state"]
    done = node.prepare(REPLICATION)
    assert done.returncode == 0, done.stderr
    assert rules(node) == dict.fromkeys(directories, "postgresql_db_t")
    labelled = {call.removeprefix("restorecon ") for call in node.calls()}
    assert labelled >= {"/srv/postgresql with data", *directories[1:], "/var/log/postgresql"}


def test_rule_of_the_operator_stays(node):
    enable_selinux(node)
    node.sh("touch /srv/nginx.conf")
    options = "--service nginx --nginx-config /srv/nginx.conf"
    assert node.prepare(options).returncode == 0
    assert rules(node) == {r"/srv/nginx\.conf": "httpd_config_t"}
    assert "restorecon /srv/nginx.conf" in node.calls()
    node.sh("sed -i s/httpd_config_t/etc_t/ /run/test/rules")
    assert node.prepare(options).returncode == 0
    assert rules(node) == {r"/srv/nginx\.conf": "etc_t"}


def test_missing_semanage_is_named_before_any_change(node):
    node.sh("echo postgresql 0 >/run/test/units")
    node.install("selinuxenabled", "true")
    node.assert_refuses(REPLICATION, "install the package policycoreutils-python-utils")
