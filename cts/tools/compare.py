# SPDX-License-Identifier: GPL-2.0-or-later
"""Compares the agents of ClusterLabs with those of this project, in the same cluster.

One agent at a time has an address, a service and a client. Its service is moved to the other node,
and then that node is killed. Afterwards AWS's API fails, while all agents of one side run. The sides
take turns, so that both are measured under the same conditions. The result is how long each client
was without an answer. The two fence agents are compared by killed nodes alone.

The table is printed, and also written to build/compare, with all figures and a picture.
"""

import argparse
import itertools
import json
import os
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import asdict, replace
from pathlib import Path

from harness import held_connections
from harness.agent_runner import AGENTS, BUILD
from harness.progress import logs_kept_on_error, say
from harness.service_watch import Watch
from lab.cluster import FENCE_AGENTS
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm, until

from tools import compare_release, compare_report, debian_archive
from tools.compare_agents import MONITOR_S, PAIRS, Agent, Pair, configure_aws, create, fence_by
from tools.compare_report import Event, Result
from tools.platforms.toolchain import PlatformError

OUTPUT = BUILD / "compare"
SCENARIO = "everything"
# Fencing of the first node is delayed in a cluster of two, so only the second one is killed.
HOME, VICTIM = "n1", "n2"
OUTAGE_S = 120
# EC2 stops a killed node in this time, whether or not the fence agent can skip the shutdown.
STOPPING_S = 2
OUR_FENCE_AGENT, THEIR_FENCE_AGENT = FENCE_AGENTS
# The cluster tries a node again this long after a failed start.
FAILURE_TIMEOUT_S = 60
RECOVERY_S = 4 * FAILURE_TIMEOUT_S
# A connection that is still open this long after the failover counts as hanging.
HANGS_S = 30


@contextmanager
def _watching(lab: Lab, agents: list[tuple[Pair, Agent]]) -> Iterator[dict[str, Watch]]:
    """Run the agents with a service and a client each; yields a watch for each agent."""
    groups = create(lab, agents, HOME)
    with tempfile.TemporaryDirectory() as directory, ExitStack() as clients:
        watches = {}
        for (pair, agent), group in zip(agents, groups, strict=True):
            record = Path(directory) / f"{agent.name}.jsonl"
            asking = lab.asking(pair.url, record, where=pair.client, resolve=pair.resolve)
            clients.enter_context(asking)
            watches[agent.name] = Watch(lab, group, record)
        next(iter(watches.values())).begin()
        for watch in watches.values():
            watch.wait_served(RECOVERY_S)
        yield watches
    for group in groups:
        lab.exec(HOME, "pcs", "resource", "delete", group.name)


def _result(name: str, watch: Watch, event: Event) -> Result:
    """Return what the client and the cluster have seen since the event began."""
    stops = [resource for action, resource, _node in watch.operations if action == "stop"]
    result = Result(
        agent=name,
        event=event,
        unanswered_s=round(sum(outage.seconds for outage in watch.outages), 2),
        stops=stops.count(watch.group.program),
        fenced=watch.fenced,
        calls=sum(call["service"] != "imds" for call in watch.lab.requests()),
    )
    seen = f"{result.unanswered_s} s without an answer, {result.calls} calls, {result.stops} stops"
    say(f"{name}, {event}: {seen}", sys.stderr)
    return result


def _begin(watch: Watch) -> None:
    watch.lab.clear_requests()
    watch.began = time.monotonic()


def _move(lab: Lab, watch: Watch) -> None:
    """Move a service to the second node."""
    move = ["crm_resource", "--resource", watch.group.name]
    _begin(watch)
    lab.exec(HOME, *move, "--move", "--node", VICTIM)
    watch.wait_served_by(VICTIM)
    lab.exec(HOME, *move, "--clear")
    lab.exec(HOME, "crm_resource", "--wait")


def _kill(lab: Lab, watch: Watch) -> None:
    """Kill the second node, which has the service."""
    _begin(watch)
    lab.kill(VICTIM)
    watch.wait_served_by(HOME)


def _fail_over(lab: Lab, pair: Pair, agent: Agent) -> Iterator[Result]:
    """Move the service of an agent, and kill its node."""
    with _watching(lab, [(pair, agent)]) as watches:
        watch = watches[agent.name]
        _move(lab, watch)
        yield _result(agent.name, watch, Event.MOVE)
        with held_connections.of_each_kind(lab, pair.client, pair.host, pair.port) as held:
            time.sleep(1.25 * MONITOR_S)
            _kill(lab, watch)
            result = _result(agent.name, watch, Event.KILL)
            with suppress(LabError):
                until(lambda: all(one.ended for one in held.values()), HANGS_S, "their end")
            held_s = {kind: one.ended and one.ended - watch.began for kind, one in held.items()}
        yield replace(result, held_s=held_s)


def _fence(lab: Lab, fence_agent: str) -> Result:
    """Kill the node of a service behind route-table-vip, and let a fence agent fence it."""
    pair = PAIRS[0]
    fence_by(lab, fence_agent, HOME)
    with _watching(lab, [(pair, pair.ours)]) as watches:
        watch = watches[pair.ours.name]
        _move(lab, watch)
        _kill(lab, watch)
        return _result(fence_agent, watch, Event.KILL)


def _fail_aws(lab: Lab, watches: dict[str, Watch]) -> Iterator[Result]:
    """Let AWS answer every call with an error, while nothing else is wrong."""
    lab.clear_requests()
    began = time.monotonic()
    lab.fault("*", "e503")
    time.sleep(OUTAGE_S)
    lab.clear_faults()
    for agent, watch in watches.items():
        watch.began = began
        watch.wait_served(RECOVERY_S)
        yield _result(agent, watch, Event.OUTAGE)


def measure(lab: Lab, pairs: list[Pair], runs: int, outages: int) -> list[Result]:
    """Return the results of all events."""
    configure_aws(lab)
    retry = f"failure-timeout={FAILURE_TIMEOUT_S}s"
    lab.exec(HOME, "pcs", "resource", "defaults", "update", retry)
    lab.control.settings(stopping_s=STOPPING_S, stopping_without_os_s=STOPPING_S)
    results: list[Result] = []
    # Ours is the last one, because it fences for both sides afterwards.
    for fence_agent in (THEIR_FENCE_AGENT, OUR_FENCE_AGENT) * runs:
        results.append(_fence(lab, fence_agent))
    for pair, side in itertools.product(pairs * runs, (0, 1)):
        results += _fail_over(lab, pair, pair.agents[side])
    for _, side in itertools.product(range(outages), (0, 1)):
        with _watching(lab, [(pair, pair.agents[side]) for pair in pairs]) as watches:
            results += _fail_aws(lab, watches)
    return results


def main() -> int:
    """Run the comparison and write its report."""
    by_name = {pair.ours.name: pair for pair in PAIRS}
    parser = argparse.ArgumentParser(prog="compare", description=__doc__.split("\n", 1)[0])
    parser.add_argument(
        "--agent", choices=by_name, nargs="+", default=list(by_name), help="all by default"
    )
    parser.add_argument("--runs", type=int, default=3, help="moves and kills (%(default)s)")
    parser.add_argument("--outages", type=int, default=1, help="outages of AWS (%(default)s)")
    parser.add_argument(
        "--debian",
        metavar="SUITE",
        help="take resource-agents and fence_aws from this suite of Debian, trixie or later, such "
        "as sid (default: from this machine)",
    )
    parser.add_argument("--lab", default="compare", help="the lab's name (%(default)s)")
    arguments = parser.parse_args()
    if min(arguments.runs, arguments.outages) < 1:
        parser.error("--runs and --outages must be at least 1")
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    pairs = [by_name[name] for name in arguments.agent]
    release = OUTPUT / "release"
    if arguments.debian:
        versions = debian_archive.unpack(arguments.debian, compare_release.PACKAGES, release)
    else:
        versions = compare_release.installed("resource-agents", "fence-agents")
    versions += compare_release.installed("awscli", "python3-boto3", "pacemaker")
    # aws-vpc-move-ip cannot switch the source/destination check off itself.
    options = {"scenario": SCENARIO, "agents": AGENTS, "source_dest_check": False}
    with Lab.running(arguments.lab, **options) as lab, logs_kept_on_error(lab, OUTPUT):
        if arguments.debian:
            compare_release.use(lab, release)
        results = measure(lab, pairs, arguments.runs, arguments.outages)
    names = [(pair.theirs.name, pair.ours.name) for pair in pairs]
    document = [asdict(result) for result in results]
    (OUTPUT / "comparison.json").write_text(json.dumps(document, indent=1) + "\n")
    table = compare_report.table([*names, (THEIR_FENCE_AGENT, OUR_FENCE_AGENT)], results)
    load = f"load average of the last 15 minutes {os.getloadavg()[2]:.1f} on {os.cpu_count()} CPUs"
    held = compare_report.table_of_held(names, results)
    report = f"{table}\n\n{held}\n\n{', '.join([*versions, load])}"
    (OUTPUT / "comparison.md").write_text(report + "\n")
    (OUTPUT / "comparison.svg").write_text(compare_report.draw(names, results))
    print(report)
    return 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (LabError, PlatformError) as error:
        sys.exit(f"compare: {error}")
