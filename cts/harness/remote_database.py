# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL with two nodes in each of two regions, built only by `ocf-aws apply` and aws.sh."""

import contextlib
import re
import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from lab import history, power
from lab.handle import Lab
from lab.state import until
from lab.topology import CITIES, OSAKA, OWN_ADDRESSES, REGION, SCENARIOS, ZONE

from harness import audit, postgresql_version, release, replicated_postgresql, setup, status, vpn
from harness.closed_network import close
from harness.clusters import clear_degraded, logged_lab
from harness.released_setup import ReleasedOperator
from harness.replicated_postgresql import PASSWORD_FILE, SCRIPT, Writer
from harness.setup import Operator

HOST = f"db.{ZONE}".rstrip(".")
WAIT_S = 300
ROUND_TRIP_MS = 10
# The lab's IPsec carries only about 1 MB/s, and copies fetch whole segments of WAL.
_EXISTING = f"""
install -d -o postgres -g postgres -m 700 /srv/old
runuser -u postgres -- {postgresql_version.programs()}/initdb -D /srv/old --wal-segsize=1
"""


@dataclass(frozen=True)
class Site:
    """The database's cluster in one region."""

    lab: Lab
    region: str

    @property
    def cluster(self) -> str:
        return f"{CITIES[self.region]}-db"

    @property
    def nodes(self) -> list[str]:
        return list(self.lab.topology.cluster(self.cluster))

    @property
    def machines(self) -> list[str]:
        """The nodes, with the VPN gateways."""
        return [name for name, one in self.lab.topology.nodes.items() if one.region == self.region]

    def active(self) -> str | None:
        return replicated_postgresql.promoted(self.lab.cluster(self.cluster))

    def wait_well(self) -> None:
        self.wait_joined()
        status.wait_for(self.lab, self.nodes[0], None)

    def wait_joined(self) -> None:
        until(self._has_joined, WAIT_S, f"{self.cluster} to form", 2)

    def _has_joined(self) -> bool:
        if not all(map(self.lab.is_running, self.nodes)):
            return False
        members = self.lab.exec(self.nodes[0], "crm_node", "--partition", check=False).stdout
        return set(members.split()) == set(self.nodes)

    def findings(self, wanted: str) -> dict[str, dict[str, Any]]:
        """Wait until `ocf-aws status` has a finding for both nodes, and return them by node."""

        def of_both() -> dict[str, dict[str, Any]] | None:
            shown = status.ask(self.lab, self.nodes[0]).findings
            found = {each["node"]: each for each in shown if each["id"] == wanted}
            return found if len(found) == len(self.nodes) else None

        self.wait_joined()
        return until(of_both, WAIT_S, f"{wanted} on both nodes", 2)

    def run(self, *arguments: str) -> None:
        self.lab.exec(self.nodes[0], SCRIPT, *arguments, timeout_s=WAIT_S)

    def run_on_either(self, *arguments: str) -> str:
        """Run a command on the second node if the first refers to it. Returns the output."""
        done = self.lab.exec(self.nodes[0], SCRIPT, *arguments, check=False, timeout_s=WAIT_S)
        if done.returncode != 0:
            assert "take-over there" in done.stderr, done.stderr
            done = self.lab.exec(self.nodes[1], SCRIPT, *arguments, timeout_s=WAIT_S)
        return done.stdout

    def kill_at_ticket(self, node: str, command: str, after: bool) -> bool:
        """Kill a command just before or after it changes the ticket. Returns whether it got there."""
        stand_in = "#!/bin/sh\n" + '/usr/sbin/crm_ticket "$@"\n' * after + "kill -KILL $PPID"
        script = f"""place=$(mktemp -d /srv/bin.XXXXXX); echo "$0" >$place/crm_ticket; chmod 755 -R $place
            PATH=$place:$PATH {SCRIPT} {command} >&2; echo $?; rm -r $place"""
        return self.lab.exec(node, "sh", "-c", script, stand_in, timeout_s=WAIT_S).stdout == "137\n"

    def set_maintenance(self, is_on: bool, node: str) -> None:
        value = str(is_on).lower()
        self.lab.exec(node, "crm_attribute", "--name", "maintenance-mode", "--update", value)

    @contextlib.contextmanager
    def in_maintenance(self) -> Iterator[None]:
        clear_degraded(self.lab, self.nodes[0])
        self.set_maintenance(True, self.nodes[0])
        try:
            # At its own timeout, crm_resource names the actions that it is waiting for.
            self.lab.exec(self.nodes[0], "crm_resource", "--wait", "--timeout=100s")
            yield
        finally:
            self.set_maintenance(False, self.nodes[0])

    @contextlib.contextmanager
    def closed_to(self, other: Site) -> Iterator[None]:
        """Drop the packets of the other region's nodes, as a security group would."""
        addresses = ",".join(self.lab.topology.member(one).enis[0].ip for one in other.nodes)
        rule = f"type filter hook input priority 0; ip saddr {{ {addresses} }} drop;"
        for node in self.nodes:
            self.lab.exec(node, "nft", f"table ip closed {{ chain in {{ {rule} }}; }}")
        yield
        for node in self.nodes:
            self.lab.exec(node, "nft", "delete table ip closed")

    def wait_reached(self, node: str) -> None:
        """Wait until a node has seen that AWS leads the clients to its region."""
        epoch = "$(sed -n '$s/.* //p' /srv/postgresql/ocf-aws-takeovers)"
        argv = ["sh", "-c", f"grep -q ^{epoch} /srv/postgresql-state/reached"]
        until(
            lambda: not self.lab.exec(node, *argv, check=False).returncode,
            WAIT_S,
            "a look at AWS",
            2,
        )

    def refusal(self, *arguments: str) -> str:
        done = self.lab.exec(self.nodes[0], SCRIPT, *arguments, check=False)
        assert done.returncode == 1, done.stdout
        return done.stderr

    def take_over(self, wanted: str) -> float:
        """Paste the command of a finding, on the other node if it says so. Returns the monotonic
        time up to which the finding has promised all data.
        """
        for node, finding in self.findings(wanted).items():
            done = self.lab.exec(
                node, "sh", "-c", f"{finding['command']} --yes", check=False, timeout_s=WAIT_S
            )
            if done.returncode == 0:
                return complete_until(finding) - time.time() + time.monotonic()
            assert "take-over there" in done.stderr, done.stderr
        raise AssertionError(f"each node of {self.cluster} refers to the other one")

    def discard(self) -> None:
        for node, finding in self.findings("unreplicated-data-kept").items():
            self.lab.exec(node, "sh", "-c", f"{finding['command']} --yes", timeout_s=WAIT_S)

    def switch(self, how: str, machines: list[str]) -> None:
        for name in machines:
            power.switch(self.lab.files, self.lab.topology, name, how)


def complete_until(finding: dict[str, Any]) -> float:
    """Return the time in the text that the operator reads, in seconds since 1970."""
    *_, text = re.findall(r"\d+-\d+-\d+ [\d:]+ [+-]\d+", finding["cause"])
    return datetime.strptime(text, "%Y-%m-%d %H:%M:%S %z").timestamp()


def promoted_twice(lab: Lab, since: float) -> list[str]:
    """The audit looks at each cluster alone. This is its rule for all four databases."""
    periods = history.all_active_periods(lab, "promote")[replicated_postgresql.RESOURCE]
    return [text for _t, text in audit.two_owners("db was promoted", periods, since)]


def _scenario(over_vpn: bool) -> dict[str, Any]:
    """Gateways have clusters of their own. AWS has no record, and no route to any node."""
    scenario = setup.new_account(SCENARIOS["vpn" if over_vpn else "regions"](4))
    scenario["clusters"] = {}
    for name, node in scenario["nodes"].items():
        cluster = CITIES[node["region"]] + ("" if "-gw" in name else "-db")
        scenario["clusters"].setdefault(cluster, []).append(name)
    if over_vpn:
        scenario["zones"][0]["records"] = []
        for region in scenario["regions"].values():
            for table in region["vpcs"]["main"]["route_tables"].values():
                table["routes"] = {to: via for to, via in table["routes"].items() if via == "igw"}
        return close(scenario)
    return scenario


def _protect(operator: Operator, name: str, ways: dict[str, str]) -> None:
    lab, sites = operator.lab, [Site(operator.lab, region) for region in ways]
    password = f"{setup.HOME}/{name}/password"
    clients = ",".join(map(vpn.clients, ways))
    for site, other in zip(sites, reversed(sites), strict=True):
        remote = ",".join(lab.topology.member(node).enis[0].ip for node in other.nodes)
        options = f"--service postgresql --clients {clients} --remote-nodes {remote}".split()
        options += ways[site.region].split() + ["--replica"] * (site is sites[1])
        operator.cluster = site.cluster
        if HOST in options:
            operator.adapt(f"seed-8-{CITIES[site.region]}", name, *options)
        else:
            operator.write_files(name, *options)
        operator.run_aws(name)
        if site is sites[0]:
            operator.apply(name)
        elif isinstance(operator, ReleasedOperator):
            _copy_password(other, password, site.nodes, password)
            operator.apply(name)
        else:
            _copy_password(other, PASSWORD_FILE, site.nodes[:1], password)
            operator.apply(name, f"--secret={password}")


def _copy_password(source: Site, file: str, nodes: list[str], target: str) -> None:
    text = source.lab.exec(source.nodes[0], "cat", file).stdout
    for node in nodes:
        source.lab.exec(node, "sh", "-c", 'umask 077; printf %s "$0" >"$1"', text, target)


@dataclass(frozen=True)
class System:
    lab: Lab
    tokyo: Site
    osaka: Site
    name: str
    host: str  # by which clients connect
    clients: dict[str, str]  # by region
    writers: dict[str, Writer]


@contextlib.contextmanager
def running(
    name: str,
    over_vpn: bool,
    agents: Path,
    directory: Path,
    released: Path | None = None,
) -> Iterator[System]:
    """Run the system with Tokyo active, and a client in each region that writes. With `released`,
    the nodes have the programs of that build until release.uncover().
    """
    drawn = setup.draw(4)
    drawn.node_hosts[:] = [host + 100 for host in drawn.node_hosts]
    options: dict[str, Any] = {"node_names": drawn.node_names, "node_hosts": drawn.node_hosts}
    options |= {"agents": agents, "syslog": True, "round_trip_ms": ROUND_TRIP_MS}
    with (
        logged_lab(name, scenario=_scenario(over_vpn), with_cluster=False, **options) as lab,
        contextlib.ExitStack() as stack,
    ):
        if released:
            for node in lab.topology.nodes:
                release.cover(lab, node, released)
        setup.form_all(lab)
        setup.wait_formed(lab)
        clients = {region: city + "-client" * over_vpn for region, city in CITIES.items()}
        operator = (ReleasedOperator if released else Operator)(lab, desk=clients[REGION])
        if over_vpn:
            vpn.protect(operator)
            ways = {region: f"--dns-name {HOST} --ip {ip}" for region, ip in OWN_ADDRESSES.items()}
            lab.exec(drawn.node_names[0], "sh", "-ec", _EXISTING)
            ways[REGION] += " --import /srv/old"
        else:
            hubs = ",".join(f"{one.region}={one.id}" for one in lab.topology.transit_gateways)
            ways = dict.fromkeys(
                CITIES, f"--transit-gateway-ip {drawn.ip} --transit-gateways {hubs}"
            )
        _protect(operator, drawn.name, ways)
        tokyo, osaka = Site(lab, REGION), Site(lab, OSAKA)
        replicated_postgresql.create_table(lab, until(tokyo.active, WAIT_S, "a promotion"))
        host = HOST if over_vpn else drawn.ip
        writers = {
            region: stack.enter_context(
                replicated_postgresql.writing(
                    lab,
                    directory / client,
                    pause_s=0.3,
                    client=client,
                    host=host,
                    first=number * 10**9,
                )
            )
            for number, (region, client) in enumerate(clients.items())
        }
        yield System(lab, tokyo, osaka, drawn.name, host, clients, writers)
