# SPDX-License-Identifier: GPL-2.0-or-later
"""Systems with a replicated disk, on machines: from a formed cluster to a failover."""

import contextlib
import re
from pathlib import Path

import pytest
from harness import machines, nfs_client, postgresql_version, setup, setup_job_server
from harness.closed_network import CLIENTS, check_shut_out, close
from harness.held_connections import holding, querying
from harness.lab_names import lab_name
from harness.machines import run
from harness.setup import Operator, draw, formed
from lab import history, neighbourhood, volume, volume_ids
from lab.machines.seed import volume_id
from lab.state import until
from lab.topology import REGION, SCENARIOS, VIP, ZONE

pytestmark = [pytest.mark.long, pytest.mark.machines, pytest.mark.setup]

VOLUME = "/dev/nvme1n1"
UNIT = """
printf '[Service]\\nUser=nobody\\nExecStart=python3 /opt/jobs.py 8100 /srv/jobs\\n[Install]\\nWantedBy=multi-user.target\\n' \\
    >/etc/systemd/system/jobs.service
systemctl enable --now jobs
"""
# By default MariaDB reserves 8 TiB of addresses, which a process of user-mode Linux does not have.
SMALL_POOL = """
mv /usr/sbin/mariadbd /usr/lib/mariadbd
printf '#!/bin/sh\\nexec /usr/lib/mariadbd "$@" --loose-innodb-buffer-pool-size-max=256M\\n' >/usr/sbin/mariadbd
chmod 755 /usr/sbin/mariadbd
"""


@contextlib.contextmanager
def two_machines(name, drawn, scenario=None, **options):
    """Yield an operator, and the option for the volumes: one by its id, and one by its device."""
    scenario = close(scenario or SCENARIOS["three-zones"](2))
    first, other = drawn.node_names
    with formed(lab_name(name), scenario, drawn, machines=True, **options) as lab:
        yield Operator(lab), f"--disk={first}={volume_id(first)},{other}={VOLUME}"


def refusal(operator, node, name):
    """Return the line in which a node refuses the file."""
    done = operator.try_apply(name)
    assert done.returncode == setup.REFUSED
    return re.search(rf"\b{name}: {node}: (.*)", done.stdout)[1]


def check_unit_is_spared(operator, name, unit, add_data, lister):
    """The distribution's unit serves other data on the second node, until the operator stops it. At first
    the program that would list the data fails.
    """
    lab, node = operator.lab, operator.nodes[1]
    operator.run_aws(name)
    run(lab, f"{add_data}; ln -s /bin/false /usr/local/sbin/{lister}", node)
    assert f"cannot tell which data the unit {unit} serves" in refusal(operator, node, name)
    run(lab, f"rm /usr/local/sbin/{lister}", node)
    said = refusal(operator, node, name)
    assert f"the unit {unit} serves /" in said
    run(lab, f"systemctl is-active {unit}; {said.partition('run: ')[2]}", node)


def check_volume_is_spared(operator, node, name):
    """First the volume has a file system, and then its data without a signature."""
    lab, digest = operator.lab, f"head -c 2M {VOLUME} | sha256sum"
    for command, found in (("mkfs.ext4 -q", "(ext4)"), ("wipefs -qa", "of an unknown kind")):
        before = lab.exec(node, "sh", "-ec", f"{command} {VOLUME}; {digest}").stdout
        said = refusal(operator, node, name)
        assert f"has data {found}, and is unchanged" in said
        assert lab.exec(node, "sh", "-c", digest).stdout == before
    run(lab, said.partition("erase this one by: ")[2], node)


def test_postgresql_with_existing_data(tmp_path):
    """System 1. Debian's own database is taken over. The second volume is an encrypted one."""
    drawn = draw()
    with two_machines("setup1", drawn) as (operator, disk):
        lab, (first, other) = operator.lab, operator.nodes
        machines.as_installed(lab, "postgresql")
        schema = """runuser -u postgres -- psql -c "CREATE USER shop PASSWORD 'secret';
            CREATE TABLE t (n bigint); GRANT ALL ON t TO shop; INSERT INTO t VALUES (42)" """
        run(lab, schema, first)
        rule = "host all shop 10.0.0.0/16 scram-sha-256"
        run(lab, f"echo {rule} | tee -a /etc/postgresql/*/main/pg_hba.conf", first)
        run(lab, f"head -c $(blockdev --getsize64 {VOLUME}) /dev/urandom >{VOLUME}", other)
        existing = postgresql_version.adapted("/var/lib/postgresql/15/main")
        options = ["--ip", drawn.ip, disk, "--import", existing, "--clients", CLIENTS]
        operator.adapt("seed-1", drawn.name, *options)
        check_unit_is_spared(operator, drawn.name, "postgresql@15-main", schema, "find")
        check_volume_is_spared(operator, first, drawn.name)
        # A refused volume does not cost an outage.
        run(lab, "pg_isready", first)

        operator.run_files(drawn.name)
        psql = f"psql 'host={drawn.ip} dbname=postgres user=shop password=secret connect_timeout=5'"
        read = f"{psql} -Atc 'SELECT n FROM t'"
        assert lab.exec("client", "sh", "-c", read).stdout == "42\n"
        check_shut_out(lab, drawn.ip, 5432)
        insert = setup.writer(f'{psql} -qc "INSERT INTO t VALUES ($n)"')
        with (
            querying(lab, "client", setup.as_shop(drawn.ip)) as held,
            operator.resetting(held, "client", drawn.ip, f"{drawn.name}-vip"),
        ):
            operator.accept(tmp_path, "client", insert)
        assert setup.lost_writes(lab, "client", read) == set()


def test_mariadb(tmp_path):
    """System 1."""
    drawn = draw()
    with two_machines("setup1m", drawn) as (operator, disk):
        lab = operator.lab
        run(lab, SMALL_POOL)
        machines.as_installed(lab, "mariadb")
        schema = """CREATE DATABASE shop; CREATE TABLE shop.t (n bigint);
            GRANT ALL ON shop.* TO shop IDENTIFIED BY 'secret'"""
        options = ["--service=mariadb", "--without=import", f"--ip={drawn.ip}", disk]
        operator.adapt("seed-1", drawn.name, *options)
        check_unit_is_spared(operator, drawn.name, "mariadb", f'mysql -e "{schema}"', "find")
        operator.run_files(drawn.name)
        local = ["mysql", f"--defaults-file=/srv/{drawn.name}/my.cnf", "-e"]
        lab.exec(operator.active(f"{drawn.name}-vip"), *local, schema)
        sql = f"mariadb --connect-timeout=5 -h {drawn.ip} -ushop -psecret -N shop -e"
        operator.accept(tmp_path, "client", setup.writer(f'{sql} "INSERT INTO t VALUES ($n)"'))
        assert setup.lost_writes(lab, "client", f"{sql} 'SELECT n FROM t'") == set()


def test_nfs(tmp_path):
    drawn = draw()
    with two_machines("setupnfs", drawn, machine_clients=[nfs_client.CLIENT]) as (operator, disk):
        lab, operator.desk = operator.lab, "client-c"
        machines.as_installed(lab, "nfs-server")
        operator.adapt("nfs", "nfs", "--ip", VIP, "--clients=10.0.0.0/16", disk)
        check_unit_is_spared(operator, "nfs", "nfs-server", "exportfs 10.0.0.0/16:/opt", "exportfs")
        operator.run_files("nfs")
        active = operator.active("nfs-address")
        (heir,) = set(operator.nodes) - {active}
        with nfs_client.writing(lab, tmp_path / "written") as client:
            client.wait_write()
            lab.kill(active)
            client.wait_write()
            assert client.losses(heir) == []


@pytest.mark.parametrize("kind", ["scripts", "unit"])
def test_own_service_behind_a_transit_gateway(kind, tmp_path):
    """System 2, once with scripts and once with a unit."""
    drawn, scenario = draw(), neighbourhood.around(SCENARIOS["three-zones"](2))
    with two_machines(f"setup2{kind[0]}", drawn, scenario) as (operator, disk):
        lab = operator.lab
        for node in operator.nodes:
            machines.copy(lab, Path(setup_job_server.__file__), node, "/opt/jobs.py")
        if kind == "scripts":
            service = ["--start=python3 /opt/jobs.py 8100 /srv/jobs &", "--stop=true"]
        else:
            service = ["--service=systemd:jobs", "--without=start,stop"]
            run(lab, UNIT)
        hub = lab.control.topology()["regions"][REGION]["transit_gateways"]["hub"]["id"]
        options = ["--user=nobody", disk, f"--ip={drawn.ip}", f"--transit-gateway={hub}"]
        operator.adapt("seed-2", drawn.name, *service, *options)
        operator.run_files(drawn.name)
        curl = f"curl -sf --max-time 5 http://{drawn.ip}:8100"
        check_shut_out(lab, drawn.ip, 8100)
        with (
            holding(lab, "office", drawn.ip, 8100) as held,
            operator.resetting(held, "office", drawn.ip, f"{drawn.name}-vip"),
        ):
            operator.accept(tmp_path, "office", setup.writer(f"{curl}/$n -X PUT"))
        assert setup.lost_writes(lab, "office", f"{curl}/jobs") == set()


def test_samba_by_name(tmp_path):
    """System 4. smbclient cannot ask for a flush, so the share is made to sync each write."""
    drawn, scenario = draw(), SCENARIOS["three-zones"](2)
    scenario["zones"] = [{"name": ZONE, "private": True, "vpcs": [f"{REGION}/main"], "records": []}]
    host = f"files.{ZONE}".rstrip(".")
    with two_machines("setup4", drawn, scenario) as (operator, disk):
        lab = operator.lab
        machines.as_installed(lab, "smbd")
        run(lab, "useradd --uid 1500 office")
        operator.adapt("seed-4", drawn.name, disk, f"--clients={CLIENTS}")
        share = "printf '[old]\\npath = /opt\\n' >>/etc/samba/smb.conf"
        check_unit_is_spared(operator, drawn.name, "smbd", share, "testparm")
        operator.run_files(drawn.name)
        active = operator.active(f"{drawn.name}-name")
        run(lab, f"echo 'sync always = yes' >>/srv/{drawn.name}/smb.conf; sync", active)
        run(lab, f"smbcontrol -s /srv/{drawn.name}/smb.conf smbd reload-config", active)
        password = lab.exec(
            operator.nodes[0], "cat", f"/etc/ocf-aws/{drawn.name}.password"
        ).stdout.strip()
        smb = f"smbclient -t 5 //{host}/{drawn.name} -U office%{password} -c"
        write = setup.writer(f'{smb} "put /etc/hostname $n" >/dev/null')
        operator.accept(tmp_path, "client", write)
        check_shut_out(lab, host, 445)
        assert setup.lost_writes(lab, "client", f"{smb} ls | awk '$3 > 0 {{print $1}}'") == set()


def test_replaced_node_can_take_over():
    """As the manual says. The package has started Debian's own database on the new instance."""
    drawn = draw()
    with two_machines("setupnew", drawn) as (operator, disk):
        lab, vip = operator.lab, f"{drawn.name}-vip"
        operator.protect(drawn.name, "--service", "postgresql", "--ip", drawn.ip, disk)
        active = operator.active(vip)
        (new,) = set(operator.nodes) - {active}
        psql = ["runuser", "-u", "postgres", "--", "psql", "-h", "/tmp", "-Atc"]
        started = lab.exec(active, *psql, "SELECT pg_postmaster_start_time()").stdout
        run(lab, "systemctl stop corosync", new)
        lab.exec(active, *psql, "CREATE TABLE t AS SELECT 42")

        machines.replace_by_new(lab, new)
        run(lab, "systemctl enable --now postgresql", new)
        setup.join(lab, lab.name, new)
        setup.wait_formed(lab)
        run(lab, "crm_resource --wait", active)
        # The cluster's configuration alone formats nothing.
        lab.exec(new, "cmp", "--bytes=16M", VOLUME, "/dev/zero")
        # The first node may be the new one. It then gets the keys from the cluster.
        ids = (f"{one}={volume_ids.current(lab.files, one, volume.DATA)}" for one in operator.nodes)
        operator.protect(drawn.name, f"--disk={','.join(ids)}")
        assert lab.exec(active, *psql, "SELECT pg_postmaster_start_time()").stdout == started

        lab.kill(active)
        until(
            lambda: has_started(lab, new, f"{drawn.name}-postgres"),
            machines.SETTLE_S,
            "the takeover",
            5,
        )
        run(lab, "crm_resource --wait", new)
        assert lab.exec(new, *psql, "TABLE t").stdout == "42\n"


def has_started(lab, node, resource):
    return any(one.node == node for one in history.active_periods(lab, resource))
