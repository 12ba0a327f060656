# SPDX-License-Identifier: GPL-2.0-or-later
"""Upgrades while resources are running: the new agents continue with resources that the released
ones started.
"""

import contextlib
import shutil
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from xml.etree import ElementTree

import pytest
from faults.agents import ACTIVE, AGENTS, Agent
from harness import all_agents_cluster, release
from harness.agent_metadata import HERE, REQUIRED
from harness.agent_runner import BUILD, INSTALLED, RSCTMP, Runner
from harness.ec2 import Ec2
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK, SHORT_MS
from harness.service_watch import PATIENT_S, SETTLE_S
from lab.handle import Lab
from lab.state import until

LAB_NAME, NODES = lab_name("upgrade"), 3
RELEASES = release.ALL
LINK_LOCAL = "169.254.10.10"
FENCE_AGENT = "fence_ec2_instance"
# In the agents' directory, which the nodes share with this host.
SHARED_FENCE_AGENT = f".{FENCE_AGENT}"


def short(commit: str) -> str:
    return commit[:7]


def local_agent(name: str) -> Agent:
    """Return an agent that does not call AWS."""
    return Agent(
        name, "imds", lambda _lab: REQUIRED[name], lambda _lab: set(), lambda _lab, _to: None, {}
    )


# The agents that each release has added.
NEW_AGENTS = {
    release.FIRST: list(AGENTS),
    release.SECOND: [local_agent("instance-health"), local_agent("ipsec-tunnel")],
    release.FOURTH: [local_agent("generic-service")],
}


def install(source: dict[str, Path], target: Path) -> None:
    """Replace agents like a package manager, by renaming."""
    for name, path in source.items():
        installed = target / (SHARED_FENCE_AGENT if name == FENCE_AGENT else name)
        new = installed.with_suffix(".new")
        shutil.copy(path, new)
        new.rename(installed)


def present() -> dict[str, Path]:
    """Return the agents that are tested."""
    return release.agents(BUILD)


# --- metadata ------------------------------------------------------------------------------------


def interface(program: Path) -> tuple[set[tuple[str, str | None]], set[str], set[tuple[str, ...]]]:
    """Return what a configuration relies on: the parameters with their defaults, those that are
    required, and the actions.
    """
    how = ["-o", "metadata"] if program.name == FENCE_AGENT else ["meta-data"]
    text = subprocess.run([program, *how], env=HERE, capture_output=True, check=True).stdout
    found = ElementTree.fromstring(text)
    parameters = {entry.get("name", ""): entry for entry in found.iter("parameter")}
    actions = {
        tuple(entry.get(key, "") for key in ("name", "role", "depth"))
        for entry in found.iter("action")
    }
    return (
        {(name, entry.find("content").get("default")) for name, entry in parameters.items()},
        {name for name, entry in parameters.items() if entry.get("required") == "1"},
        actions,
    )


@pytest.mark.parametrize("commit", RELEASES, ids=short)
def test_parameters_defaults_and_actions_of_the_release_exist(commit: str) -> None:
    now = present()
    released = release.agents(release.build(commit) / "build")
    assert released.keys() <= now.keys()
    for name, program in released.items():
        defaults, required, actions = interface(program)
        defaults_now, required_now, actions_now = interface(now[name])
        assert defaults - defaults_now == set(), name
        assert required_now - required == set(), name
        assert actions - actions_now == set(), name


# --- single actions --------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def agents(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The directory of the agents on this module's nodes."""
    return tmp_path_factory.mktemp("installed")


@pytest.fixture(
    params=[
        (commit, agent)
        for number, commit in enumerate(RELEASES, 1)
        for earlier in RELEASES[:number]
        for agent in NEW_AGENTS.get(earlier, [])
    ],
    ids=lambda param: f"{short(param[0])}-{param[1].name}",
)
def running(
    labs: Callable[[str], Lab], agents: Path, request: pytest.FixtureRequest
) -> Iterator[tuple[Agent, Runner, int]]:
    """The released agent has started the resource, and the new agents were installed after that.
    The last item is the result of the released monitor.
    """
    commit, agent = request.param
    install(release.agents(release.build(commit) / "build"), agents)
    lab = labs(agent.scenario)
    runner = Runner(lab, agent.name, **agent.parameters(lab))
    runner.clean()
    assert runner.start(ACTIVE).code == OK
    code = runner.monitor(ACTIVE).code
    assert code == (DEGRADED if agent.name == "ipsec-tunnel" else OK)  # no IPsec daemon runs
    install(present(), agents)
    yield agent, runner, code
    Ec2(lab).remove_faults()
    runner.stop(ACTIVE)


def test_resource_of_the_release_keeps_running(running: tuple[Agent, Runner, int]) -> None:
    """The cluster restarts with the upgrade, so the first action is a probe. Without AWS, it only has
    the state files of the release.
    """
    agent, runner, code = running
    before = [process.pid for process in runner.processes(ACTIVE)]
    with outage(runner.lab, agent):
        assert runner.probe(ACTIVE, timeout_ms=SHORT_MS).code == OK
        assert runner.monitor(ACTIVE, timeout_ms=SHORT_MS).code in (code, DEGRADED)
    assert runner.monitor(ACTIVE).code == code
    assert runner(ACTIVE, "reload-agent").code == OK
    assert [process.pid for process in runner.processes(ACTIVE)] == before
    with outage(runner.lab, agent):
        assert runner.stop(ACTIVE, timeout_ms=SHORT_MS).code == OK
        assert runner.processes(ACTIVE) == []
        assert runner.probe(ACTIVE, timeout_ms=SHORT_MS).code == NOT_RUNNING


@pytest.mark.parametrize("commit", RELEASES, ids=short)
@pytest.mark.parametrize("removed", ["nothing", "*.lock", "*"])
@pytest.mark.parametrize("ptrace", ["+sys_ptrace", "-sys_ptrace"])
def test_listener_of_the_release_is_found_even_without_its_files(
    labs: Callable[[str], Lab], agents: Path, commit: str, removed: str, ptrace: str
) -> None:
    """If the agent took it for stopped, two nodes would answer health checks."""
    install(release.agents(release.build(commit) / "build"), agents)
    lab = labs(AGENTS[0].scenario)
    runner = Runner(lab, "nlb-health-probe", drain="1s", **REQUIRED["nlb-health-probe"])
    runner.clean()
    assert runner.start(ACTIVE).code == OK
    (listener,) = runner.processes(ACTIVE)
    install(present(), agents)
    lab.exec(ACTIVE, "sh", "-c", f"rm -f {RSCTMP}/ocf-aws/{removed}")
    wrapper = ("setpriv", "--bounding-set", ptrace)
    for action in ("monitor", "start"):
        assert runner(ACTIVE, action, wrapper=wrapper).code == OK
    assert runner.processes(ACTIVE) == [listener]
    stopped = runner(ACTIVE, "stop", wrapper=wrapper)
    assert (stopped.code, runner.processes(ACTIVE)) == (OK, [])
    # Before 0.2.0 the socket was a file, without which the agent cannot drain the listener.
    has_lost_socket = removed == "*" and commit in (release.FIRST, release.SECOND)
    assert stopped.stderr.startswith("WARNING: not drained") == has_lost_socket


@contextlib.contextmanager
def outage(lab: Lab, agent: Agent) -> Iterator[None]:
    """Neither AWS nor the metadata service answers during a with statement."""
    for service in {agent.service, "imds"}:
        lab.fault(service, "refuse")
    yield
    lab.clear_faults()


def test_address_that_only_the_release_accepts(labs: Callable[[str], Lab], agents: Path) -> None:
    """A link-local address goes on working: it is monitored, and moves to the other node."""
    released = release.agents(release.build(release.FIRST) / "build")
    install(released, agents)
    lab = labs(AGENTS[0].scenario)
    cloud = Ec2(lab)
    cloud.set_route("private-a", cloud.eni(ACTIVE), f"{LINK_LOCAL}/32")
    runner = Runner(lab, "route-table-vip", ip=LINK_LOCAL)
    runner.clean()
    assert (runner.start(ACTIVE).code, runner.monitor(ACTIVE).code) == (OK, OK)

    install(present(), agents)
    assert runner.probe(ACTIVE).code == OK
    seen = runner.monitor(ACTIVE)
    assert seen.code == DEGRADED
    assert f'ip="{LINK_LOCAL}": ' in seen.reason
    assert runner(ACTIVE, "reload-agent").code == OK
    cloud.remove(ACTIVE, LINK_LOCAL)
    assert runner.monitor(ACTIVE).code in (FAILED, NOT_RUNNING)
    assert runner.stop(ACTIVE).code == OK
    assert runner.start(AGENTS[0].other).code == OK
    assert cloud.owners(f"{LINK_LOCAL}/32") == {AGENTS[0].other}
    assert runner.stop(AGENTS[0].other).code == OK


# --- a cluster -------------------------------------------------------------------------------------


def monitors(lab: Lab) -> dict[str, str]:
    """Return the last result of each recurring monitor in the cluster, fence devices included."""
    query = ["cibadmin", "--query", "--xpath", "//lrm_rsc_op[@operation='monitor']"]
    found = ElementTree.fromstring(lab.exec("n1", *query).stdout)
    return {
        operation.get("id", ""): operation.get("rc-code", "")
        for operation in found.iter("lrm_rsc_op")
        if operation.get("interval") != "0" and "_last_failure_" not in operation.get("id", "")
    }


@pytest.mark.long
@pytest.mark.parametrize("commit", RELEASES, ids=short)
def test_clients_notice_nothing_of_an_upgrade(commit: str, tmp_path: Path) -> None:
    """All agents are replaced while the cluster runs them. Later they fail over and fence."""
    released = release.agents(release.build(commit) / "build")
    agents = tmp_path / "agents"
    agents.mkdir()
    install(released, agents)
    fence_agent = FENCE_AGENT if FENCE_AGENT in released else None
    if fence_agent:
        (tmp_path / "fence").mkdir()
        link = tmp_path / "fence" / fence_agent
        link.symlink_to(Path(INSTALLED) / SHARED_FENCE_AGENT)
    name = lab_name(f"upgrade_{short(commit)}")
    with all_agents_cluster.bring_up(name, 2, agents, fence_agent) as cluster:
        lab = cluster.lab
        with cluster.watching(tmp_path, PATIENT_S) as watches:
            recurring = until(lambda: monitors(lab), SETTLE_S, "the monitors to run")
            install(present(), agents)
            # The cluster forgets all results, and asks the agents again.
            lab.exec("n1", "crm_resource", "--refresh")
            lab.exec("n1", "crm_resource", "--wait")
            wanted = dict.fromkeys(recurring, "0")
            until(lambda: monitors(lab) == wanted, SETTLE_S, "all monitors to succeed")
            for watch in watches.values():
                assert (watch.operations, watch.lost, watch.fenced) == ([], [], [])
            cluster.check_takeover(watches)
