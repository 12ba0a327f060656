# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures fencing in a cluster of two nodes.

- outages: the active node is killed. How long a client is without an answer, with each fence agent
  and with instances that take different times to stop.
- splits: the nodes lose each other, and the OS of a stopped instance takes 20 s to shut down,
  because EC2 ignores SkipOsShutdown. Exactly one node must survive.

The table is printed, and all figures are written to build/fencing.
"""

import argparse
import itertools
import json
import statistics
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path

from harness import multi_region, services, web_group
from harness.agent_runner import AGENTS, BUILD
from harness.audit import audited, switched
from harness.progress import say
from harness.service_watch import SETTLE_S, Watch
from lab import history
from lab.cluster import FENCE_AGENTS
from lab.handle import Lab
from lab.state import LabError, clean_up_on_sigterm, until

OUTPUT = BUILD / "fencing"
STOPPING_S = (0, 5, 30, 100)
OS_SHUTDOWN_S = 20
# As long as this resource is stopping, the OS does not shut down.
SLOW_STOP = ("ocf:heartbeat:Delay", "startdelay=0", "mondelay=0", f"stopdelay={OS_SHUTDOWN_S}")
LABS_AT_ONCE = 4
# What fence_ec2_instance logs when it fences nobody.
OWN_IS_STOPPING = "this node's own instance is stopping"


@dataclass(frozen=True)
class Outage:
    """A killed node, and its client. All times are in seconds."""

    agent: str
    stopping_s: int  # how long EC2 reported the instance as stopping
    delay_s: float  # pcmk_delay_base as Pacemaker applied it, and the start of the agent
    detection_s: float  # until Pacemaker has noticed the loss and requests fencing
    outage_s: float  # how long the client was without an answer

    @property
    def rest_s(self) -> float:
        """The time that the agents and the cluster need themselves."""
        return self.outage_s - self.detection_s - self.delay_s - self.stopping_s


@dataclass(frozen=True)
class Split:
    """Two nodes that lost each other."""

    scenario: str
    fenced: list[str]
    # from the first StopInstances to the moment when the loser found that it must not fence
    margin_s: float | None


# --- outages -----------------------------------------------------------------------------------


def measure_outages(agent: str, runs: int) -> list[Outage]:
    """Kill the active node `runs` times for each duration of a stop."""
    found = []
    with (
        Lab.running(f"fencing_{agent}", agents=AGENTS, fence_agent=agent) as lab,
        audited(lab),
        tempfile.TemporaryDirectory() as directory,
    ):
        web_group.create(lab)
        for stopping_s, run in itertools.product(STOPPING_S, range(runs)):
            lab.repair()
            record = Path(directory) / f"{stopping_s}-{run}.jsonl"
            with web_group.watching(lab, record) as watch:
                found.append(_kill_active(lab, watch, agent, stopping_s))
            say(f"{agent}: {found[-1]}", sys.stderr)
    return found


def _kill_active(lab: Lab, watch: Watch, agent: str, stopping_s: int) -> Outage:
    lab.control.settings(stopping_s=stopping_s, stopping_without_os_s=stopping_s)
    victim = watch.active
    assert victim is not None, "nothing is active"
    heir = watch.other(victim)
    lab.kill(victim)
    watch.wait_served_by(heir, SETTLE_S + 2 * stopping_s)
    outage = max(watch.outages, key=lambda item: item.seconds)
    asked = history.messages(lab, f"Requesting fencing (reboot) of node {victim}")
    detected = next(t for t, _node in asked if t > outage.began)
    return Outage(
        agent=agent,
        stopping_s=stopping_s,
        delay_s=_delay_s(lab, victim, outage.began),
        detection_s=detected - outage.began,
        outage_s=outage.seconds,
    )


def _delay_s(lab: Lab, victim: str, lost: float) -> float:
    """Return the time from Pacemaker's decision to wait until the fence agent stopped the instance;
    0 if Pacemaker did not wait.
    """
    messages = history.messages(lab, f"Delaying 'reboot' action targeting {victim}")
    began = min((t for t, _node in messages if t > lost), default=None)
    if began is None:
        return 0
    return _stops(lab, began)[0][0] - began


# --- splits ------------------------------------------------------------------------------------


# The lab's scenario for each kind of cluster. That of two regions gets the ready configuration.
SCENARIOS = {"two nodes": "textbook", "two regions": "regions"}


def measure_splits(scenario: str, lab_name: str, times: int) -> list[Split]:
    """Cut the network between the nodes `times` times."""
    found = []
    with Lab.running(lab_name, scenario=SCENARIOS[scenario], agents=AGENTS) as lab, audited(lab):
        if scenario == "two regions":
            services.nginx(lab)
            multi_region.load(lab, "two-regions")
        lab.exec("n1", "pcs", "resource", "create", "slow", *SLOW_STOP, "clone", "--wait=60")
        for _ in range(times):
            found.append(_split(lab, scenario))
            say(f"{scenario}: {found[-1]}", sys.stderr)
    return found


def _split(lab: Lab, scenario: str) -> Split:
    nodes = list(lab.topology.nodes)
    until(lambda: _is_whole(lab), 2 * SETTLE_S, "all nodes to be online")
    lab.exec(nodes[0], "crm_resource", "--wait")
    lab.control.settings(stopping_s=OS_SHUTDOWN_S + 10, skip_os_shutdown=False)
    began = time.monotonic()
    lab.cut(*nodes)
    until(lambda: _stops(lab, began), SETTLE_S, "a node to fence the other one")
    # The loser runs for as long as its OS shuts down, and could still fence.
    until(lambda: not all(map(lab.is_running, nodes)), SETTLE_S, "the loser to be off")
    times, fenced = zip(*_stops(lab, began), strict=True)
    found = Split(scenario, list(dict.fromkeys(fenced)), _margin_s(lab, times[0]))
    lab.heal()
    return found


def _is_whole(lab: Lab) -> bool:
    try:
        return lab.online() == set(lab.topology.nodes)
    except LabError:  # a node is just being switched off or on
        return False


def _stops(lab: Lab, since: float) -> list[tuple[float, str]]:
    return switched(lab, "StopInstances", since)


def _margin_s(lab: Lab, stopped: float) -> float | None:
    """Return how much later than the winner's StopInstances the loser found its own instance
    stopping; None if it did not try to fence.
    """
    refused = [t for t, _node in history.messages(lab, OWN_IS_STOPPING) if t > stopped]
    return min(refused) - stopped if refused else None


# --- report ------------------------------------------------------------------------------------


def _outage_table(outages: list[Outage]) -> Iterator[str]:
    yield "| `stopping` for | agent | outages | fencing delay | without detection, delay and stop |"
    yield "|---|---|---|---|---|"
    for stopping_s, agent in sorted({(item.stopping_s, item.agent) for item in outages}):
        runs = [item for item in outages if (item.stopping_s, item.agent) == (stopping_s, agent)]
        times = ", ".join(f"{run.outage_s:.1f}" for run in runs)
        delays = ", ".join(f"{run.delay_s:.1f}" for run in runs)
        rest = ", ".join(f"{run.rest_s:.1f}" for run in runs)
        yield f"| {stopping_s} s | {agent} | {times} s | {delays} s | {rest} s |"


def _split_summary(splits: list[Split]) -> Iterator[str]:
    for scenario in dict.fromkeys(split.scenario for split in splits):
        mine = [split for split in splits if split.scenario == scenario]
        good = sum(len(split.fenced) == 1 for split in mine)
        margins = [split.margin_s for split in mine if split.margin_s is not None]
        yield (
            f"{scenario}: exactly one node survived {good} of {len(mine)} splits; the loser found "
            f"its instance stopping {min(margins, default=0):.1f} s or more after the request "
            f"(median {statistics.median(margins or [0]):.1f} s)"
        )


def main() -> int:
    """Run the measurements; returns 0 if one node survived each split."""
    parser = argparse.ArgumentParser(description=__doc__.split("\n", 1)[0])
    parser.add_argument("--agent", choices=FENCE_AGENTS, nargs="+", default=FENCE_AGENTS)
    parser.add_argument("--runs", type=int, default=3, help="killed nodes for each duration")
    parser.add_argument("--splits", type=int, default=50, help="splits of two nodes")
    parser.add_argument("--region-splits", type=int, default=10, help="splits of two regions")
    arguments = parser.parse_args()
    clean_up_on_sigterm()
    OUTPUT.mkdir(parents=True, exist_ok=True)
    with ThreadPoolExecutor(len(FENCE_AGENTS)) as pool:
        measured = pool.map(lambda agent: measure_outages(agent, arguments.runs), arguments.agent)
        outages = list(itertools.chain.from_iterable(measured)) if arguments.runs else []
    jobs = [
        ("two regions", f"fencing_regions{number}", len(range(number, arguments.region_splits, 2)))
        for number in range(2)
    ]
    jobs += [
        ("two nodes", f"fencing_split{number}", len(range(number, arguments.splits, LABS_AT_ONCE)))
        for number in range(LABS_AT_ONCE)
    ]
    with ThreadPoolExecutor(LABS_AT_ONCE) as pool:
        done = pool.map(lambda job: measure_splits(*job), [job for job in jobs if job[2]])
        splits = list(itertools.chain.from_iterable(done))
    report = {"outages": [asdict(o) for o in outages], "splits": [asdict(s) for s in splits]}
    (OUTPUT / "fencing.json").write_text(json.dumps(report, indent=1) + "\n")
    print("\n".join([*_outage_table(outages), *_split_summary(splits)]))
    return 0 if all(len(split.fenced) == 1 for split in splits) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except LabError as error:
        sys.exit(f"fencing: {error}")
