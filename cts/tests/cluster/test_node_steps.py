# SPDX-License-Identifier: GPL-2.0-or-later
"""What `apply` refuses, plans and changes on a node, also with PGDG's units and with SELinux, which the lab lacks.

The cluster and PostgreSQL are real. On the first node, systemctl and the tools of SELinux are stand-ins that record
their calls, so these tests show what the steps ask for and when, but not that a policy then allows the service to run.
"""

import re

import pytest
from harness import setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name
from harness.replicated_postgresql import wait_healthy
from harness.setup import DIFFERS, INCOMPLETE, REFUSED
from lab.state import until
from lab.topology import REGION, VIP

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
is-enabled*) grep -q "^$unit " /run/test/units && ! grep -qx "systemctl disable $unit" /run/test/calls &&
    echo enabled || { echo disabled; exit 1; } ;;
is-active*) grep -q "^$unit [1-9]" /run/test/units && echo active || { echo inactive; exit 3; } ;;
disable*) echo "systemctl $*" >>/run/test/calls ;;
stop*)
    echo "systemctl $*" >>/run/test/calls
    kill -INT "$(sed -n "s/^$unit //p" /run/test/units)"
    while [ -e /srv/old/postmaster.pid ]; do sleep 0.1; done
    sed -i "s/^$unit .*/$unit 0/" /run/test/units ;;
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
    "restorecon": """[ "$1" = -n ] || for path; do
        [ ! -e "$path" ] || echo "restorecon $path$([ ! -e "$path/PG_VERSION" ] || echo ' with data')"
        done >>/run/test/calls""",
}
FORGET = """
ocf-aws remove --yes db --output /run/test || [ $? = 3 ]
crm_attribute --name db-setup-left-data --delete
"""
RESET = """
for data in /srv/old /srv/postgresql; do
    [ ! -e $data/postmaster.pid ] || runuser -u postgres -- "$0/pg_ctl" -D $data -m immediate stop
done
rm -rf /run/test /srv/* /tmp/.s.PGSQL.* /etc/ocf-aws/* /etc/sysctl.d/* /etc/tmpfiles.d/ocf-aws-*
rm -f /etc/apt/apt.conf.d/52ocf-aws-*
rm -f /sys/dev/block/$(mountpoint -d /srv)/device/model
mkdir -p /run/test/bin
truncate --size=0 /run/test/calls /run/test/units /run/test/rules
"""


class Node:
    """The first node of a cluster without resources."""

    def __init__(self, lab):
        self.lab, self.name = lab, "n1"
        self.programs = self.sh("ls -d /usr/lib/postgresql/*/bin | sort -V | tail -n 1").strip()

    def sh(self, script, *arguments):
        return self.lab.exec(
            self.name, "sh", "-ec", f"cd /; {script}", *arguments, timeout_s=setup.SCRIPT_S
        ).stdout

    def on_each(self, script, *arguments):
        for name in self.lab.topology.nodes:
            self.lab.exec(name, "sh", "-ec", f"cd /; {script}", *arguments)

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

    def write(self, options):
        self.sh(f"cd /run/test; ocf-aws setup --name db --ip {VIP} {options}")

    def files(self):
        places = (
            "/etc/apt/apt.conf.d /etc/ocf-aws /etc/sysctl.d /etc/tmpfiles.d /etc/systemd/system"
        )
        return self.sh(f"find {places} -type f ! -path '*/removed/*' -printf '%p %C@\\n'")

    def ocf_aws(self, arguments, code=0):
        script = f"cd /run/test; PATH=/run/test/bin:$PATH ocf-aws {arguments} 2>&1"
        done = self.lab.exec(self.name, "sh", "-c", script, check=False, timeout_s=setup.SCRIPT_S)
        assert done.returncode == code, done.stdout
        return done.stdout

    def plan(self, code=DIFFERS):
        return self.ocf_aws("plan db.yaml", code)

    def apply(self, code=0):
        return self.ocf_aws("apply --yes db.yaml", code)

    def prepare(self, options):
        """Apply a service, but let the cluster refuse it."""
        self.write(options)
        self.install("cibadmin", setup.REFUSING_CIBADMIN)
        said = self.apply(INCOMPLETE)
        self.sh("rm /run/test/bin/cibadmin")
        assert "the cluster has not taken the change" in said
        return said

    def calls(self):
        return self.sh(f"cat {CALLS}").splitlines()

    def assert_refuses(self, options, message):
        self.write(options)
        before = self.files(), self.sh("ls /srv")
        assert message in self.apply(REFUSED)
        assert self.calls() == []
        assert (self.files(), self.sh("ls /srv")) == before


@pytest.fixture(scope="module")
def first(agents):
    """An earlier service has left fencing and instance-health. AWS has the routes and the role."""
    with logged_lab(lab_name("steps"), agents=agents, with_cluster=False) as lab:
        setup.form_all(lab)
        setup.wait_formed(lab)
        setup.leave_basics(setup.Operator(lab))
        yield Node(lab)


@pytest.fixture
def node(first):
    first.sh(FORGET)
    first.on_each(RESET, first.programs)
    first.install("systemctl", SYSTEMCTL)
    return first


@pytest.mark.parametrize("unit", ["postgresql", "postgresql-17", "postgresql@17-main"])
def test_unit_with_data_keeps_running(node, unit):
    node.start_unit(unit)
    node.assert_refuses(REPLICATION, f"the unit {unit} serves {OLD_DATA}, and keeps running")


def test_only_units_of_the_service_are_left_to_the_cluster(node):
    node.sh("printf '%s 0\\n' postgresql-17 postgresql-exporter mariadb >/run/test/units")
    node.prepare(REPLICATION)
    assert node.calls() == ["systemctl disable postgresql-17"]


@pytest.mark.parametrize("version", [13, 14])
def test_old_postgresql_is_refused_before_any_change(node, version):
    node.sh("echo postgresql 0 >/run/test/units")
    node.install("pg_ctl", f"echo 'pg_ctl (PostgreSQL) {version}.9'")
    node.sh(f"cp --symbolic-link --update {node.programs}/* /run/test/bin")
    node.assert_refuses(f"{REPLICATION} --programs /run/test/bin", f"has PostgreSQL {version}, but")


def test_import_of_another_version_is_refused_before_any_change(node):
    node.start_unit("postgresql")
    node.sh(f"echo 14 >{OLD_DATA}/PG_VERSION")
    node.write(f"{REPLICATION} --import {OLD_DATA}")
    said = node.apply(REFUSED)
    node.sh(f"cp {OLD_DATA}/base/1/PG_VERSION {OLD_DATA}")
    assert "is of PostgreSQL 14" in said
    assert node.calls() == []


@pytest.mark.parametrize(
    ("cause", "message"),
    [
        (f"touch {OLD_DATA}/standby.signal", "is a standby"),
        (f"install -m 600 /dev/null {OLD_DATA}/of-root", "cannot read"),
        ("psql -h /tmp -U postgres -c 'CREATE ROLE replicator ROLE postgres'", "Rename that role"),
        ("mkdir /srv/postgresql; touch /srv/postgresql/mine", "prepare has not created"),
        (": >/run/test/units", "has the port 5432"),
    ],
)
def test_import_is_refused_before_the_original_stops(node, cause, message):
    node.start_unit("postgresql")
    node.sh(cause)
    node.assert_refuses(f"{REPLICATION} --import {OLD_DATA}", message)


def test_instance_store_is_refused(node):
    node.sh(
        "echo Amazon EC2 NVMe Instance Storage >/sys/dev/block/$(mountpoint -d /srv)/device/model"
    )
    node.assert_refuses(REPLICATION, "/srv is on an instance store")


@pytest.mark.parametrize(
    ("check", "message"),
    [
        ("--check true", "the checks find the service on"),
        ("--check-port 5432", "the checks find the service on"),
        ("--check 'nc -z 10.1.0.10 80'", "check names 10.1.0.10"),
    ],
    ids=["always-passes", "port-of-another-program", "address-of-the-service"],
)
def test_check_that_would_get_a_standby_fenced_is_refused(node, check, message):
    if "5432" in check:
        node.start_unit("postgresql")
    options = f"--service scripts --start true --stop true {check}"
    node.assert_refuses(options, message)


def test_running_service_is_planned_and_is_accepted_once_stopped(node):
    node.sh("touch /run/test/10.1.0.100")
    node.write("--service scripts --start true --stop true --check 'test -e /run/test/10.1.0.100'")
    said = node.plan(REFUSED)
    assert "+ db " in said and "the checks find the service on n1" in said
    node.sh("rm /run/test/10.1.0.100")
    node.plan()


def test_password_that_crmsh_sets_is_refused(node):
    node.install("getent", 'echo "hacluster:$(openssl passwd -6 linux):20000::::::"')
    node.assert_refuses("--service nginx", "passwd hacluster")


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("=10.0.", "=10.9.", "nodes is n1=10.9."),
        (REGION, "eu-west-1", "region is eu-west-1, but this cluster is"),
        ("--region", "--cluster-name other --region", "cluster-name is other, but this cluster is"),
    ],
    ids=["nodes", "region", "name"],
)
def test_file_of_another_cluster_with_the_same_node_names_is_refused(node, old, new, message):
    nodes = ",".join(f"{name}={one.enis[0].ip}" for name, one in node.lab.topology.nodes.items())
    options = f"--service nginx --region {REGION} --clients 10.0.0.0/8 --nodes {nodes}"
    node.assert_refuses(options.replace(old, new), message)


@pytest.mark.long
def test_abandoned_migration_from_the_plan_to_the_second_attempt(node):
    node.start_unit("postgresql")
    untouched = node.files()
    node.write(f"{REPLICATION} --import {OLD_DATA}")
    planned = node.plan()
    assert "n1: unit postgresql: stops now" in planned
    assert (node.files(), node.calls()) == (untouched, [])
    assert setup.changes(node.prepare("")) == setup.changes(planned)

    node.ocf_aws("remove --yes db")
    assert node.files() == untouched
    assert "db-setup-begun" not in node.sh("cibadmin --query --scope crm_config")
    control = (
        f"runuser -u postgres -- {node.programs}/pg_ctl -D {OLD_DATA} -l /dev/null -o '-k /tmp'"
    )
    psql = "psql -h /tmp -U postgres -Atc"
    node.sh(f"{control} start; {psql} 'INSERT INTO t VALUES (1000)'; {control} stop")
    said = node.apply(REFUSED)
    assert f"{OLD_DATA} has changed since it was copied" in said
    node.on_each(re.search(r"on each node:\s+(.*)", said)[1])
    node.apply()
    assert node.sh(f"runuser -u postgres -- {psql} 'TABLE t'") == "1000\n"


@pytest.mark.long
def test_removed_database_keeps_its_password_and_is_imported_for_other_settings(node):
    node.write(REPLICATION)
    node.apply()
    psql = "runuser -u postgres -- psql -h /tmp -Atc"
    node.sh(f"{psql} 'CREATE TABLE t AS SELECT 1000'")
    node.ocf_aws("remove --yes db")
    node.plan()
    node.write("--clients 10.0.2.0/24")
    said = node.apply(REFUSED)
    node.on_each(re.search("on each node: (.*)", said)[1])
    node.write("--import " + re.search("then give import: (.*)", said)[1])
    node.apply()
    assert node.sh(f"{psql} 'TABLE t'") == "1000\n"


def test_idle_connection_of_a_database_gets_keepalives(node):
    """All services have this step, and nginx is prepared fastest."""
    node.sh(f"sysctl {KEEPALIVE}=7200")
    node.prepare("--service nginx")
    assert node.sh("cat /etc/sysctl.d/*.conf") == f"{KEEPALIVE}=60\n"
    node.start_unit("postgresql")
    # Until the client has acknowledged the greeting, ss shows another timer.
    timer = "until ss -Hto state established sport 5432 | grep keepalive; do sleep 0.1; done"
    shown = node.sh(f"{node.programs}/psql -h 127.0.0.1 -U postgres -c '\\! {timer}'")
    assert not re.search(r"keepalive,([2-9]|\d\d+)min", shown) and "keepalive," in shown


def test_short_keepalive_time_stays(node):
    node.sh(f"sysctl {KEEPALIVE}=10")
    node.prepare("--service nginx")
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
    node.prepare(REPLICATION)
    assert rules(node) == dict.fromkeys(directories, "postgresql_db_t")
    labelled = {call.removeprefix("restorecon ") for call in node.calls()}
    assert labelled >= {"/srv/postgresql with data", *directories[1:], "/var/log/postgresql"}


def test_rule_of_the_operator_stays(node):
    enable_selinux(node)
    node.on_each("touch /srv/nginx.conf")
    options = "--service nginx --nginx-config /srv/nginx.conf"
    node.prepare(options)
    assert rules(node) == {r"/srv/nginx\.conf": "httpd_config_t"}
    assert "restorecon /srv/nginx.conf" in node.calls()
    node.sh("sed -i s/httpd_config_t/etc_t/ /run/test/rules")
    node.prepare(options)
    assert rules(node) == {r"/srv/nginx\.conf": "etc_t"}


def test_missing_semanage_is_named_before_any_change(node):
    node.sh("echo postgresql 0 >/run/test/units")
    node.install("selinuxenabled", "true")
    node.assert_refuses(REPLICATION, "install the package policycoreutils-python-utils")


@pytest.mark.long
def test_replicated_database_is_changed_removed_and_set_up_again(agents):
    with logged_lab(lab_name("nodepg"), agents=agents, with_cluster=False) as lab:
        setup.form_all(lab)
        setup.wait_formed(lab)
        operator = setup.Operator(lab)
        operator.write_files("db", *REPLICATION.split(), "--ip", VIP)
        operator.apply("db")
        _, read = setup.create_table(operator, "db-address", VIP)

        operator.write_files("db", "--clients", lab.topology.member("client").enis[0].ip + "/32")
        operator.apply("db")
        assert "pg_hba.conf" in lab.exec("client-c", "sh", "-c", read, check=False).stderr
        assert setup.succeeds(lab, read)
        assert operator.plan("db").returncode == setup.SAME

        operator.remove("db")
        for name in operator.nodes:
            assert operator.run(name, "ls", "/etc/ocf-aws") == "removed\n"
        operator.write_files("db")
        operator.apply("db")
        until(lambda: setup.succeeds(lab, read), 120, "the former table", 1)


@pytest.mark.long
def test_removal_on_the_second_node_bars_the_import_but_not_a_new_database(agents):
    with logged_lab(lab_name("nodenew"), agents=agents, with_cluster=False) as lab:
        setup.form_all(lab)
        setup.wait_formed(lab)
        operator = setup.Operator(lab)
        operator.write_files("db", *REPLICATION.split(), "--ip", VIP)
        operator.apply("db")
        assert wait_healthy(lab) == "n1"
        operator.run("n1", "ocf-aws", "switchover", "db", "--yes")
        operator.remove("db")
        for name in operator.nodes:
            operator.run(name, "mkdir", "/srv/new")
        operator.write_files("db", "--volume", "/srv/new", "--import", "/srv/postgresql")
        said = operator.try_apply("db").stdout
        assert "n2 was the last active node" in said

        operator.run("n1", "sh", "-c", re.search("of it, run: (.*)", said)[1])
        operator.write_files("db", "--without", "import")
        operator.apply("db")
        assert wait_healthy(lab) == "n1"
