# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the aws.sh of `ocf-aws plan` in a lab without a cluster, and compares AWS's whole state."""

import contextlib
import json
import re
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from lab import neighbourhood
from lab.handle import Lab
from lab.topology import PUBLIC_IP, REGION, SCENARIOS, SECONDARY, VIP

from harness import inventory, release, setup
from harness.clusters import logged_lab
from harness.lab_names import lab_name

SERVICE = "--service systemd:{name} --check-port 8080 --clients 10.0.0.0/16"
EVERYTHING = ("--remove", "--with-fencing")
_FLAGS = ("ticket",)
_MAPS = ("nodes", "instances", "regions", "transit-gateways", "disk")
# The scenario and the options of each way in. Account.write() fills in the ids.
WAYS = {
    "ip": ("neighbourhood", f"--ip {VIP} --more-ports 9000-9010,udp/53"),
    "gateway": ("neighbourhood", f"--ip {VIP} --transit-gateway {{hub}} --clients 10.2.0.0/15"),
    "name": ("neighbourhood", "--dns-name Shop.corp.example"),
    "elastic": ("neighbourhood", f"--elastic-ip {PUBLIC_IP} --clients 198.51.100.0/24"),
    "balancer": ("neighbourhood", "--probe-port 3990 --target-group {targets[web]}"),
    "secondary": ("one-subnet", f"--secondary-ip {SECONDARY}"),
    "regions": (
        "regions",
        f"""--transit-gateway-ip {VIP} --transit-gateways {{hubs}} --regions {{regions}}
        --clients 10.0.0.0/8""",
    ),
}


def plan_of(output: str) -> list[str]:
    return re.findall(r"^[-+~] .*", output, re.MULTILINE)


def offered(output: str) -> list[str]:
    """Return the last option --adopt that the script suggests, as a user would paste it."""
    return ["--adopt", re.findall(r"--adopt (\S+)$", output, re.MULTILINE)[-1]]


def matching(state: dict[str, Any], *texts: str) -> list[str]:
    """Return the keys of the entries of AWS's state that contain all texts."""
    return [key for key, its in state.items() if all(one in key + json.dumps(its) for one in texts)]


def _value(key: str, text: str) -> Any:
    if key in _MAPS:
        return dict(pair.split("=") for pair in text.split(","))
    return text.split(",") if "," in text else key in _FLAGS or text


class Account:
    def __init__(self, lab: Lab):
        self.lab = lab
        self.operator = setup.Operator(lab, desk=next(iter(lab.control.topology()["clients"])))
        self.operator.as_administrator()
        self.state = lab.control.inventory
        found = lab.control.topology()
        self.region = found["regions"][REGION]
        self.ids = {
            "hub": self.region.get("transit_gateways", {}).get("hub", {}).get("id"),
            "hubs": ",".join(f"{one.region}={one.id}" for one in lab.topology.transit_gateways),
            "regions": ",".join(f"{n.name}={n.region}" for n in lab.topology.nodes.values()),
            "targets": {name: its["arn"] for name, its in found.get("target_groups", {}).items()},
        }

    def call(self, service: str, operation: str, **parameters: Any) -> Any:
        return self.lab.control.aws(REGION, service, operation, **parameters)

    def table(self, name: str, vpc: str = "main") -> str:
        return str(self.region["vpcs"][vpc]["route_tables"][name]["id"])

    def _keys(self, name: str, options: str) -> dict[str, str]:
        """Turn options of `setup` into keys, and add those of the lab. The last value counts."""
        nodes = self.lab.topology.nodes.values()
        keys = {
            "nodes": ",".join(f"{one.name}={one.enis[0].ip}" for one in nodes),
            "instances": ",".join(f"{one.name}={one.instance}" for one in nodes),
            "region": REGION,
        }
        words = iter(options.format(name=name, **self.ids).split())
        for word in words:
            key = word.removeprefix("--")
            keys[key] = "true" if key in _FLAGS else next(words)
        return keys

    def write(self, options: str, name: str = "web", service: str = SERVICE) -> None:
        """Plan a file with one service. `options` take precedence over those of `service`."""
        self.write_file(name, {name: options}, service)

    def write_file(self, name: str, services: Mapping[str, str], common: str = SERVICE) -> None:
        """Plan a file in a new directory, and copy that to the desk."""
        cluster: dict[str, Any] = {}
        blocks: dict[str, dict[str, Any]] = {}
        for service, options in services.items():
            keys = {
                key: _value(key, text)
                for key, text in self._keys(service, f"{common} {options}").items()
            }
            cluster = {key: keys.pop(key) for key in ("nodes", "instances", "region")}
            blocks[service] = keys
        text = json.dumps({"cluster": cluster, "services": blocks}, indent=1)
        create = 'rm -rf "$1"; mkdir "$1"; printf %s "$2" >"$1/$1.yaml"'
        self.operator.run("n1", "sh", "-ec", create, "sh", name, text)
        plan = ["ocf-aws", "plan", f"{name}/{name}.yaml", "--output", name]
        done = self.operator.attempt("n1", *plan)
        assert done.returncode in (0, 2), done.stdout
        self.operator.copy_files(name, self.operator.desk, source="n1")

    def write_as_release(self, commit: str, options: str, name: str = "web") -> None:
        """Let `setup` of a release write its aws.sh."""
        program = str(release.build(commit) / "build/bin/ocf-aws")
        argv = [
            f"--{key}={value}" for key, value in self._keys(name, f"{SERVICE} {options}").items()
        ]
        self.operator.run("n1", "rm", "-rf", name)
        self.operator.run("n1", program, "setup", "--name", name, *argv)
        self.operator.copy_files(name, self.operator.desk, source="n1")

    def set_stage(self, stage: str, name: str = "web") -> None:
        """Give aws.sh the stage that `apply` or `remove` would, which need a cluster."""
        edit = f"s/^stage=.*/stage={stage}/"
        self.lab.exec(self.operator.desk, "sed", "-i", edit, f"{setup.HOME}/{name}/aws.sh")

    def attempt(
        self, *options: str, name: str = "web", env: Sequence[str] = ()
    ) -> subprocess.CompletedProcess:
        """Run aws.sh, which may fail, at the stage that its options need."""
        later = "applied" if "--revoke" in options else "planned"
        self.set_stage("removed" if "--remove" in options else later, name)
        return self.operator.try_aws(name, "--verbose", *options, env=env)

    def run_unchecked(self, *options: str, name: str = "web") -> str:
        done = self.attempt(*options, name=name)
        assert done.returncode == 0, done.stdout
        return str(done.stdout)

    def read(self, file: str) -> str:
        return self.lab.exec(self.operator.desk, "cat", f"{setup.HOME}/{file}").stdout

    def run(self, *options: str, name: str = "web") -> str:
        """Run aws.sh, which must make the calls and the changes of its plan, and no others."""
        before, earlier = self.state(), len(inventory.writes(self.lab))
        output = self.run_unchecked(*options, name=name)
        calls = [call.lower() for call in inventory.writes(self.lab)[earlier:]]
        after = self.state()
        if {"--dry-run", "--terraform"} & set(options):
            assert (calls, after) == ([], before)
            return output
        shown = re.findall(r"^ {6}aws \S+ (\S+)", output, re.MULTILINE)
        assert calls == [command.replace("-", "") for command in shown]
        _compare(plan_of(output), inventory.changes(before, after), before | after)
        return output

    def refusal(self, *options: str, name: str = "web", env: Sequence[str] = ()) -> str:
        before = self.state(), inventory.writes(self.lab)
        done = self.attempt(*options, name=name, env=env)
        assert done.returncode == 1, done.stdout
        assert (self.state(), inventory.writes(self.lab)) == before
        return str(done.stdout)

    def changes(self, before: dict[str, Any]) -> list[str]:
        return inventory.changes(before, self.state())

    def named_state(self) -> Any:
        """Return the state with names for the ids of security groups, which differ in each run."""
        state = self.state()
        return json.loads(_with_names(json.dumps(state), state))


def _with_names(text: str, state: dict[str, Any]) -> str:
    def name(found: re.Match[str]) -> str:
        group = state.get(f"group {found[0]}")
        return str(group["name"]) if group else found[0]

    return re.sub(r"\bsg-[0-9a-f]+", name, text)


def _line_of(change: str) -> str:
    """Return the pattern of the plan's line for a change of the inventory."""
    change = re.sub(r"arn:\S+:targetgroup/|\b(role|profile)/", "", change)
    sign, kind, *words = change.split()
    first, last, sign = re.escape(words[0]), re.escape(words[-1]), re.escape(sign)
    if kind == "rule":
        ports = re.sub(r"/(\d+)-\1$", r"/\1", words[2]).replace("/-1--1", "")
        ports = "all" if ports == "-1" else ports
        rule = rf"{sign} rule {first}: {words[1]}bound {ports} \w+ {last}$"
        return ". tag sgr-" if change[0] == "~" else rule
    if words[-1] == "ocf-aws:cluster":
        return f"{sign} (role|instance profile|security group) {first}"
    return {
        "group": f"{sign} security group {first} in",
        "instance-profile": rf"{sign} instance profile \S+ on {first}",
        "interface": f". no source/destination check on {first}",
        "interface-group": f"{sign} security group {last} on {first}",
        "policy": f". policy {first} {last}:",
        "profile": f"{sign} instance profile {first}$",
        "profile-role": f"{sign} role {last} in",
        "record": f"{sign} record {first} .* {last} ",
        "role": f"{sign} role {first}$",
        "target": f"{sign} target {last} in {first}",
        "target-group": f". health check of {first}",
        "target-group-attributes": f". health check of {first}",
    }.get(kind, re.escape(change))


def _compare(plan: list[str], changes: list[str], state: dict[str, Any]) -> None:
    # The default rule comes and goes within the run.
    plan = [_with_names(line, state) for line in plan if "no default outbound rule" not in line]
    patterns = [_line_of(_with_names(change, state)) for change in changes]
    unplanned = [p for p in patterns if not any(re.match(p, line) for line in plan)]
    undone = [line for line in plan if not any(re.match(p, line) for p in patterns)]
    assert (unplanned, undone) == ([], []), (unplanned, undone)


@contextlib.contextmanager
def opened(name: str, scenario: str, agents: Path, node_count: int = 2) -> Iterator[Account]:
    """Run a lab in which the nodes have no role, and the address has no routes."""
    described = SCENARIOS[scenario](node_count)
    if scenario == "one-subnet":
        described = neighbourhood.around(described)
    options: dict[str, Any] = {"agents": agents, "with_cluster": False}
    with logged_lab(lab_name(name), scenario=setup.new_account(described), **options) as lab:
        yield Account(lab)
