# SPDX-License-Identifier: GPL-2.0-or-later
"""aws.sh opens the path by which the nodes ask a service, and no more."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness.aws_script import EVERYTHING, Account, opened
from lab.topology import VIP

pytestmark = [pytest.mark.long, pytest.mark.own_lab]

FAR = f"--ip {VIP} --clients 192.168.0.0/24"


@pytest.fixture(scope="module")
def account(agents: Path, worker_id: str) -> Iterator[Account]:
    with opened(f"awsask_{worker_id}", "two-interfaces", agents) as found:
        yield found


def addresses(account: Account, index: int) -> dict[str, str]:
    return {node.name: node.enis[index].ip for node in account.lab.topology.nodes.values()}


def rules(output: str, sign: str = "+") -> set[str]:
    """Return the rules of a plan that have one address, with the suffix of their group's name."""
    line = rf"^\{sign} rule \S+-[0-9a-f]{{8}}(\S*): (in|out)bound (\S+) \w+ (\S+)/32$"
    return {" ".join(found).strip() for found in re.findall(line, output, re.MULTILINE)}


def between(account: Account, port: int, index: int = 0, group: str = "") -> set[str]:
    nodes = addresses(account, index).values()
    return {f"{group} {way} tcp/{port} {a}".strip() for way in ("in", "out") for a in nodes}


def test_path_is_opened_unless_the_rules_for_clients_cover_it(account: Account) -> None:
    account.write(f"--ip {VIP}")
    assert rules(account.run("--dry-run")) == {f"out tcp/8080 {VIP}"}
    account.write(f"{FAR} --port 7000-7010 --more-ports 443")
    assert rules(account.run("--dry-run")) == between(account, 7000) | {f"out tcp/7000 {VIP}"}
    account.write(f"{FAR} --port udp/514")
    assert rules(account.run("--dry-run")) == set()


def test_interface_of_corosync_gets_its_own_rules(account: Account) -> None:
    nodes = ",".join(f"{name}={a}" for name, a in addresses(account, 1).items())
    account.write(f"{FAR} --nodes {nodes}")
    first = {f"in tcp/8080 {a}" for a in addresses(account, 0).values()} | {f"out tcp/8080 {VIP}"}
    assert rules(account.run("--dry-run")) == first | between(account, 8080, 1, "-nodes")


def test_shared_rules_stay_until_their_last_service_goes(account: Account) -> None:
    first = account.state()
    account.write(FAR)
    account.run()
    account.write(f"{FAR} --ip 10.1.0.20", name="shop")
    assert rules(account.run(name="shop")) == {"out tcp/8080 10.1.0.20"}
    assert rules(account.run("--remove"), "-") == {f"out tcp/8080 {VIP}"}
    last = rules(account.run(*EVERYTHING, name="shop"), "-")
    assert last == between(account, 8080) | {"out tcp/8080 10.1.0.20"}
    assert account.state() == first
