# SPDX-License-Identifier: GPL-2.0-or-later
"""What `ocf-aws` has answered, and whether the parts of an answer agree."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

WORDS = ("OK", "WARNING", "CRITICAL", "UNKNOWN")
_CODES = {"warning": 1, "error": 2, "unknown": 3}
_NOT_SERVED = ("lost", "some-lost")
_ANSWERS = ("local", "node", "answer")


@dataclass(frozen=True)
class Reading:
    """The exit code and the output of a command with --json."""

    code: int
    json: dict[str, Any]

    @property
    def problems(self) -> list[dict[str, Any]]:
        """The findings that change the exit code."""
        return [one for one in self.json["findings"] if one["severity"] in _CODES]

    @property
    def ids(self) -> list[str]:
        return sorted({one["id"] for one in self.problems})

    @property
    def service(self) -> dict[str, Any]:
        """The only service of the cluster; empty if the command shows none."""
        return next(iter(self.json["services"]), {})

    @property
    def verdict(self) -> tuple[Any, ...]:
        """What is equal in two readings between which nothing has happened."""
        keys = ("state", "active", "up", "clients", "failover")
        return self.code, self.ids, *map(self.service.get, keys)


def contradictions(reading: Reading) -> Iterator[str]:
    """Yield each disagreement between the exit code and the parts of the JSON."""
    code, said, service = reading.code, reading.json, reading.service
    if (said["code"], said["status"]) != (code, WORDS[code]):
        yield f"the exit code is {code}, and the JSON has {said['code']} and {said['status']}"
    codes = {_CODES[one["severity"]] for one in reading.problems}
    if code not in (codes or {0}) or (2 in codes and code != 2):
        yield f"the exit code is {code} with the findings {reading.ids}"
    clients, failover = service.get("clients"), service.get("failover")
    if code == 0 and (clients in _NOT_SERVED or failover != "yes"):
        yield f"the exit code is 0 with clients: {clients} and failover: {failover}"
    evidence = service.get("evidence")
    if clients == "served" and not (service.get("up") and evidence in _ANSWERS):
        yield f"clients: served with up: {service.get('up')} and evidence: {evidence}"
    takeovers = [one["takeover"] for one in service.get("standbys", [])]
    if failover is not None and (failover == "yes") != ("yes" in takeovers):
        yield f"failover: {failover} with the standbys {takeovers}"


def text_contradictions(reading: Reading, code: int, text: str) -> Iterator[str]:
    """Yield each disagreement between a reading and the text of the same moment."""
    first, _, rest = text.partition("\n")
    if code != reading.code or not first.startswith(f"{WORDS[reading.code]}:"):
        yield f"the JSON has {reading.code}, and the text ends with {code} and begins '{first}'"
    service = reading.service
    if service.get("state") != "running":
        return
    row = re.search(rf"^{re.escape(service['name'])}  .*", rest, re.MULTILINE)
    if row is None:
        yield f"the table lacks {service['name']}"
        return
    _, _, active, clients, _, takeover, *_ = re.split(r"  +", row[0])
    is_lost, is_ready = service["clients"] in _NOT_SERVED, service["failover"] == "yes"
    if active != service["active"]:
        yield f"the table has the active node {active}, and the JSON {service['active']}"
    if is_lost != ("NOT SERVED" in clients) or (
        clients == "served" and service["clients"] != "served"
    ):
        yield f"the table has '{clients}' with clients: {service['clients']}"
    if is_ready != takeover.startswith("yes"):
        yield f"the table has '{takeover}' with failover: {service['failover']}"
    if is_lost != ("not served" in first):
        yield f"the first line is '{first}' with clients: {service['clients']}"
    if "and a failover would work" in first and not is_ready:
        yield f"the first line is '{first}' with failover: {service['failover']}"
    if "no failover is possible" in first and is_ready:
        yield f"the first line is '{first}' with failover: yes"
