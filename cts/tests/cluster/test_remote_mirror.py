# SPDX-License-Identifier: GPL-2.0-or-later
"""System 7 on machines: a disk that is mirrored over VPC peering, for a client on premises."""

import contextlib
import re
import statistics
import time

import pytest
from harness import setup, status
from harness.closed_network import check_shut_out, close
from harness.lab_names import lab_name
from harness.machines import SETTLE_S, run
from harness.remote_database import HOST, complete_until
from harness.setup import Operator, draw, formed
from lab import history, power
from lab.state import until
from lab.topology import REGION, SCENARIOS

pytestmark = [pytest.mark.long, pytest.mark.machines, pytest.mark.setup]

CLIENT = f"host={HOST} dbname=postgres user=shop password=secret connect_timeout=15"
SHUTDOWN_S = 90
SCHEMA = "CREATE USER shop PASSWORD 'secret'; CREATE TABLE t (n text); GRANT ALL ON t TO shop"


@contextlib.contextmanager
def mirrored(label, *more):
    """Yield the operator, and the name of the service. Tokyo is active."""
    drawn, scenario = draw(), close(SCENARIOS["peered-regions"](2))
    with formed(lab_name(label), scenario, drawn, machines=True, round_trip_ms=10) as lab:
        operator, nodes = Operator(lab, desk="tokyo"), lab.topology.nodes.values()
        options = f"""--regions {",".join(f"{one.name}={one.region}" for one in nodes)}
            --instances {",".join(f"{one.name}={one.instance}" for one in nodes)}
            --disk {",".join(f"{one.name}=/dev/nvme1n1" for one in nodes)}"""
        operator.adapt("seed-7", drawn.name, *options.split(), *more)
        operator.run_files(drawn.name)
        run(lab, f'runuser -u postgres -- psql -h /tmp -c "{SCHEMA}"', operator.nodes[0])
        wait_served_by(lab, operator.nodes[0])
        print_commit_times(lab)
        yield operator, drawn.name


def ask(lab, *queries, check=True):
    commands = [f"--command={query}" for query in queries]
    return lab.exec("office", "psql", CLIENT, "-qAt", *commands, check=check).stdout


def wait_served_by(lab, node):
    address = f"{lab.topology.member(node).enis[0].ip}\n"
    query = "SELECT inet_server_addr()"
    until(lambda: ask(lab, query, check=False) == address, SETTLE_S, f"{node} to serve", 5)


def print_commit_times(lab):
    for round_trip_ms in (0, 70, 10):
        lab.set_round_trip(round_trip_ms)
        said = ask(lab, r"\timing", *["INSERT INTO t VALUES (NULL)"] * 100)
        median = statistics.median(map(float, re.findall(r"Time: ([\d.]+)", said)))
        print(f"round trip {round_trip_ms} ms: a commit takes {median:.1f} ms")


def rows(lab):
    return ask(lab, "SELECT n FROM t WHERE n IS NOT NULL").split()


def test_client_finds_its_last_commit_in_the_other_region():
    with mirrored("mirrorc") as (operator, _name):
        lab = operator.lab
        for active, heir in (operator.nodes, reversed(operator.nodes)):
            lost = lab.topology.member(active)
            check_shut_out(lab, HOST, 5432)
            ask(lab, f"INSERT INTO t VALUES ('{active}')")
            lab.control.settings(stopping_s=SHUTDOWN_S)
            lab.control.aws(lost.region, "ec2", "StopInstances", InstanceIds=[lost.instance])
            lab.cut_vpn(lost.region)
            wait_served_by(lab, heir)
            assert active in rows(lab)
            until(lambda n=active: lab.instance_state(n) != "stopping", SETTLE_S, "the shutdown", 2)
            if heir != operator.nodes[0]:
                lab.repair()
                setup.wait_formed(lab)
                status.wait_for(lab, heir, None)
        assert rows(lab) == operator.nodes


def test_synchronous_mirror_switches_over():
    with mirrored("mirrors") as (operator, name):
        lab, osaka = operator.lab, operator.nodes[1]
        ask(lab, "INSERT INTO t VALUES ('before')")
        # The active machine is too slow to run the command and check its database in time.
        operator.run(osaka, "ocf-aws", "switchover", name)
        wait_served_by(lab, osaka)
        assert rows(lab) == ["before"]


def test_asynchronous_mirror_fails_over_only_by_command(tmp_path):
    with mirrored("mirrora", "--asynchronous") as (operator, name):
        lab, (tokyo, osaka) = operator.lab, operator.nodes

        def refusal(node, *command):
            done = lab.exec(node, "/usr/libexec/ocf-aws/mirror", name, *command, check=False)
            assert done.returncode == 1
            return done.stderr

        def promised(finding):
            return complete_until(status.wait_for(lab, osaka, finding).finding(finding))

        assert f"{tokyo} is active" in refusal(osaka, "take-over", "--force")
        ask(lab, "INSERT INTO t VALUES ('replicated')")
        written = time.time()
        until(lambda: promised("copy-follows") > written, SETTLE_S, "a later time", 5)

        # Tokyo must not fence Osaka in its last seconds.
        lab.cut(tokyo, "aws")
        lab.cut(tokyo, osaka)
        cut = time.time()
        lab.cut_region(REGION, network=False)
        ask(lab, "INSERT INTO t VALUES ('only-in-tokyo')")
        lab.kill(tokyo)
        lab.cut_region(REGION)
        assert written < promised("region-silent") < cut
        assert "does not answer" in refusal(osaka, "take-over")
        assert {one.node for one in history.active_periods(lab, f"{name}-postgres")} == {tokyo}
        run(lab, status.ask(lab, osaka).finding("region-silent")["command"] + " --yes", osaka)
        wait_served_by(lab, osaka)
        assert rows(lab) == ["replicated"]
        ask(lab, "INSERT INTO t VALUES ('in-osaka')")

        lab.heal()
        power.switch(lab.files, lab.topology, tokyo, "on")
        setup.wait_formed(lab)
        kept = status.wait_for(lab, osaka, "unreplicated-data-kept")
        assert "no-standby" not in kept.problems  # whose remedy would remove the guard
        assert f"{osaka} is active" in refusal(tokyo, "take-over", "--force")
        run(lab, f"mount -t ext4 -o ro /dev/disk/by-partlabel/{name}-drbd /mnt", tokyo)
        run(lab, "grep -rq only-in-tokyo /mnt/postgresql/pg_wal", tokyo)
        assert "Unmount" in refusal(tokyo, "discard")
        run(lab, f"drbdadm pause-sync {name}", osaka)
        run(lab, f"umount /mnt; {kept.finding('unreplicated-data-kept')['command']} --yes", tokyo)
        resync = ["drbdadm", "dstate", name]
        until(lambda: "Inconsistent" in lab.exec(osaka, *resync).stdout, SETTLE_S, "the resync", 3)
        status.wait_for(lab, osaka, "copy-unusable")
        assert "is Inconsistent, and cannot be used" in refusal(tokyo, "take-over", "--force")
        run(lab, f"drbdadm resume-sync {name}", osaka)
        run(lab, "crm_resource --cleanup; stonith_admin --cleanup --history '*'", osaka)
        operator.wait_well()

        insert = setup.writer(f"psql '{CLIENT}' -qc \"INSERT INTO t VALUES ($n)\"")
        operator.accept(tmp_path, "office", insert, case="drill")
        assert setup.lost_writes(lab, "office", f"psql '{CLIENT}' -Atc 'TABLE t'") == set()
        assert rows(lab)[:2] == ["replicated", "in-osaka"]
