# SPDX-License-Identifier: GPL-2.0-or-later
"""Requirements of the OCF standard, Pacemaker, pcs and crmsh, tested for every agent."""

import dataclasses
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import ocf_tester
from harness.agent_metadata import (
    CONFIGURATION,
    REQUIRED,
    TEN_SCRIPTS,
    metadata,
    parameters,
    provide,
    run,
)
from harness.agent_runner import (
    AGENTS,
    LOG_FILE,
    RSCTMP,
    Runner,
    agents,
)
from harness.lab_names import lab_name
from lab.aws.request_log import is_read
from lab.handle import Lab
from lab.state import REPOSITORY

LAB_NAME = lab_name("agents")
LANGUAGES = ["en", "ja"]
DTD_DIRECTORY = Path("/usr/share/resource-agents")
PCS_SCHEMA = Path("/usr/share/pcs/data/ocf-1.1.rng")
NOBODY = "65534"
INSTEAD_OF = {"hosted_zone_id": "zone"}
STANDARD = {"start", "stop", "monitor", "meta-data", "validate-all"}
OK, USAGE, UNIMPLEMENTED, NOT_RUNNING, DEGRADED = 0, 2, 3, 7, 190
# Directories of a node in which an agent could leave files.
WRITABLE = ["/run", "/tmp", "/root", "/dev/shm", "/var/log", "/var/lib/pacemaker"]

pytestmark = pytest.mark.parametrize("agent", agents())


def wrong_values(agent: str) -> dict[str, str]:
    """Return a wrong value for each parameter for which the metadata allows one to be derived."""
    return {each.name: each.wrong for each in parameters(agent) if each.wrong is not None}


# --- metadata ------------------------------------------------------------------------------


@pytest.fixture
def readable(agent: str, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """A copy of the agent that every user can read."""
    directory = Path(f"/tmp/ocf-aws-{os.getpid()}")
    directory.mkdir(mode=0o755)
    copy = Path(shutil.copy(AGENTS / agent, directory))
    yield copy
    shutil.rmtree(directory)


def test_metadata_needs_no_permissions_network_or_environment(agent: str, readable: Path) -> None:
    argv = ["unshare", "--net", "setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}"]
    argv += ["--clear-groups", "env", "-i", readable, "meta-data"]
    done = subprocess.run(argv, capture_output=True, text=True, check=False, cwd="/")
    assert (done.returncode, done.stderr) == (OK, "")
    assert done.stdout == run(agent, "meta-data").stdout


def lint(text: str, *options: str) -> None:
    """Validate the metadata with xmllint, which must print nothing."""
    done = subprocess.run(
        ["xmllint", "--noout", *options, "-"],
        input=text,
        cwd=DTD_DIRECTORY,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert done.stderr.strip() in ("", "- validates")


def test_metadata_is_valid_by_the_dtd_extended_for_ocf_1_1(agent: str) -> None:
    text = run(agent, "meta-data").stdout
    lint(text.replace(ocf_tester.DOCTYPE, ocf_tester.ATTRIBUTES), "--valid")


def test_metadata_is_valid_by_the_schema_of_pcs(agent: str) -> None:
    lint(run(agent, "meta-data").stdout, "--relaxng", str(PCS_SCHEMA))


def test_metadata_names_the_agent_and_the_standard(agent: str) -> None:
    root = metadata(agent)
    assert root.get("name") == agent
    assert root.findtext("version") == "1.1"


def test_every_parameter_is_described_in_every_language(agent: str) -> None:
    assert parameters(agent)
    for entry in metadata(agent).iterfind("parameters/parameter"):
        for kind in ("longdesc", "shortdesc"):
            texts = {text.get("lang"): text.text for text in entry.iterfind(kind)}
            assert list(texts) == LANGUAGES, entry.get("name")
            assert all(texts.values()), entry.get("name")


def test_every_action_has_a_timeout_in_seconds(agent: str) -> None:
    actions = metadata(agent).findall("actions/action")
    assert {action.get("name") for action in actions} >= STANDARD
    for action in actions:
        assert re.fullmatch(r"[1-9]\d*s", action.get("timeout")), action.get("name")
        assert re.fullmatch(r"[1-9]\d*s", action.get("interval", "1s")), action.get("name")
        assert (action.get("name") == "monitor") == ("interval" in action.attrib)


# --- the command line ----------------------------------------------------------------------


@pytest.mark.parametrize(
    "action",
    ["promote", "star", "monitorx", "start ", "START", "", "meta-data\n", "--hlep", "x" * 999],
)
def test_unknown_action(agent: str, action: str) -> None:
    if action in {each.get("name") for each in metadata(agent).iterfind("actions/action")}:
        pytest.skip("this agent has roles")
    done = run(agent, action)
    assert (done.code, done.stdout) == (UNIMPLEMENTED, "")
    assert action[:40].replace("\n", " ") in done.stderr
    assert "unknown action" in done.reason


def test_no_argument(agent: str) -> None:
    done = run(agent)
    assert (done.code, done.stdout) == (USAGE, "")
    assert f"{agent} usage" in done.reason


def test_arguments_behind_the_action_are_ignored(agent: str) -> None:
    assert run(agent, "meta-data", "now", "--help") == dataclasses.replace(
        run(agent, "meta-data"), action="meta-data now --help"
    )


def test_usage_names_every_parameter_and_action(agent: str) -> None:
    done = run(agent, "usage")
    assert (done.code, done.stderr) == (OK, "")
    words = set(done.stdout.split())
    assert {each.name for each in parameters(agent)} <= words
    assert {action.get("name") for action in metadata(agent).iterfind("actions/action")} <= words


@pytest.mark.parametrize("option", ["help", "--help", "-h"])
def test_help_prints_the_usage(agent: str, option: str) -> None:
    done = run(agent, option)
    assert (done.code, done.stdout, done.stderr) == (OK, run(agent, "usage").stdout, "")


# --- parameters ----------------------------------------------------------------------------


def test_required_parameters_are_sufficient(agent: str) -> None:
    done = run(agent, "validate-all", **REQUIRED[agent])
    assert (done.code, done.stdout, done.stderr) == (OK, "", "")


def test_missing_required_parameter_is_reported(agent: str) -> None:
    required = metadata(agent).findall("parameters/parameter[@required='1']")
    assert {entry.get("name") for entry in required} <= set(REQUIRED[agent])
    for name in REQUIRED[agent]:
        rest = {other: value for other, value in REQUIRED[agent].items() if other != name}
        done = run(agent, "validate-all", **rest)
        assert done.code in CONFIGURATION
        assert name in done.reason
        assert "required" in done.reason


def test_wrong_value_is_named_with_its_parameter(agent: str) -> None:
    wrong = wrong_values(agent)
    assert wrong
    for name, value in wrong.items():
        done = run(agent, "validate-all", **REQUIRED[agent] | {name: value})
        assert done.code in CONFIGURATION, name
        assert f'{name}="{value}"' in done.reason
        assert "allowed is" in done.reason
        assert len(done.stderr.splitlines()) == 1


@pytest.mark.parametrize("value", ["a\nb", "a\x01b", "x" * 5000, "\n".join("y" * 99)])
def test_unusual_value_is_printed_as_text_lines(agent: str, value: str) -> None:
    for each in parameters(agent):
        done = run(agent, "validate-all", **REQUIRED[agent] | {each.name: value, "nonsense": value})
        if each.name in ("notify_topic", "notify_command") and value.isprintable():
            assert done.code == OK, "a wrong receiver is a finding, and must not stop the clone"
        else:
            assert done.code in CONFIGURATION, each.name
            assert each.name in done.reason
        lines = done.stderr.splitlines()
        assert len(lines) <= 2, "what the exit reason has no room for, and the reason"
        assert all(line.isprintable() and line.isascii() for line in lines), lines
    done = run(agent, "validate-all", **REQUIRED[agent] | {"nonsense": value})
    (line,) = done.stderr.splitlines()
    assert line.isprintable()
    assert line.isascii()


def test_non_ascii_value_is_printed_in_ascii(agent: str) -> None:
    """Pacemaker truncates the output of an action at a non-ASCII character."""
    for each in parameters(agent):
        given = REQUIRED[agent] | {each.name: TEN_SCRIPTS, f"x{each.name}": TEN_SCRIPTS}
        # Both parameters together are always refused.
        given.pop(INSTEAD_OF.get(each.name), None)
        done = run(agent, "validate-all", **given)
        assert "<U+00E9>" in done.stderr, each.name
        assert done.stderr.isascii(), each.name


def test_spelling_error_is_warned_about(agent: str) -> None:
    for each in parameters(agent):
        misspelt = f"x{each.name}"
        done = run(agent, "validate-all", **REQUIRED[agent] | {misspelt: "1"})
        assert done.code == OK
        (line,) = done.stderr.splitlines()
        assert f'{misspelt}="1"' in line
        assert f"did you mean {each.name}?" in line


# --- inside a node -------------------------------------------------------------------------


@pytest.fixture(scope="module")
def machines() -> Iterator[Lab]:
    """Nodes without a cluster, so that only the test changes them."""
    with Lab.running(
        LAB_NAME, scenario="complete", with_cluster=False, agents=AGENTS, source_dest_check=False
    ) as lab:
        lab.control.settings(insync_delay_s=0)
        yield lab


@pytest.fixture
def runner(machines: Lab, agent: str) -> Iterator[Runner]:
    provide(machines, agent)
    runner = Runner(machines, agent, **REQUIRED[agent])
    runner.clean()
    yield runner
    runner.stop("n1")
    runner.check_secrets()


def files(lab: Lab) -> set[str]:
    """Return all files of a node that an agent may have written, with size and modification
    time.
    """
    argv = ["find", *WRITABLE]
    # A node sees this checkout at its original path, which may be below one of these directories.
    # The last two belong to PostgreSQL's server.
    for other in (f"{RSCTMP}/ocf-aws", str(REPOSITORY), "/run/postgresql", "/var/log/postgresql"):
        argv += ["-path", other, "-prune", "-o"]
    argv += ["(", "-type", "d", "-printf", "%p\\n", "-o", "-printf", "%p %s %T@\\n", ")"]
    found = lab.exec("n1", *argv).stdout.splitlines()
    # All agents share the directory of the marks for `ocf-aws is-active`, so only a mark counts.
    return {line for line in found if not line.startswith(LOG_FILE)} - {f"{RSCTMP}/ocf-aws-active"}


@pytest.mark.basic
def test_actions_leave_no_process_and_no_file(machines: Lab, runner: Runner, agent: str) -> None:
    """The runner checks after each action that no process is left."""
    before = files(machines)
    actions = [action.get("name") for action in metadata(agent).iterfind("actions/action")]
    assert runner.start("n1").code == OK
    for action in dict.fromkeys([*actions, "stop", "validate-all", "start", "monitor"]):
        runner("n1", action)
    runner("n1", "validate-all", depth=10)
    runner.probe("n1")
    assert runner.stop("n1").code == OK
    assert runner.processes("n1") == []
    assert files(machines) == before
    private = machines.exec("n1", "find", f"{RSCTMP}/ocf-aws", "-perm", "/077").stdout
    assert private == "", "only root may read what is kept"


@pytest.mark.parametrize("options", ["ro", "nr_inodes=2"])
def test_validation_foretells_a_start_that_cannot_write_its_state(
    runner: Runner, agent: str, options: str
) -> None:
    if agent == "instance-health":
        pytest.skip("it runs on all nodes, so no node is its standby")
    with runner.state_mounted("n1", f"mode=755,{options}"):
        checked = runner("n1", "validate-all", depth=10)
        started = runner.start("n1")
        runner.stop("n1")
    assert ("a start would fail: cannot" in checked.stderr) == (started.code != OK)
    assert checked.code != OK or started.code == OK


def test_stop_with_a_wrong_value_changes_nothing(machines: Lab, runner: Runner, agent: str) -> None:
    def state() -> tuple[str, str]:
        return machines.exec("n1", "ip", "address").stdout, str(machines.state())

    before = state()
    for name, value in wrong_values(agent).items():
        stopped = runner.stop("n1", **{name: value})
        aws = [entry for entry in stopped.requests if entry["service"] != "imds"]
        assert stopped.code == OK, name
        assert all(is_read(entry["action"]) for entry in aws), name
    assert state() == before


def test_wrong_value_never_stops_a_running_resource(runner: Runner, agent: str) -> None:
    """Pacemaker stops a resource, also on other nodes, if a monitor says that a value is wrong."""
    assert runner.start("n1").code == OK
    healthy = runner.monitor("n1")
    assert healthy.code == (DEGRADED if agent == "ipsec-tunnel" else OK)
    required = {each.get("name") for each in metadata(agent).iterfind(".//*[@required='1']")}
    can_reload = agent != "postgresql"
    tuning = {each.name for each in parameters(agent) if each.only_tunes}
    for name, value in wrong_values(agent).items() | {(name, "") for name in required}:
        reloaded = runner("n1", "reload-agent", **{name: value})
        seen = runner.monitor("n1", **{name: value})
        assert (reloaded.code, seen.code) == (OK if can_reload else UNIMPLEMENTED, DEGRADED), name
        assert name in reloaded.reason or not can_reload
        assert seen.reason == healthy.reason if healthy.code else name in seen.reason
        assert runner.probe("n1", **{name: value}).code == OK
        assert runner.probe("n2", **{name: value}).code == NOT_RUNNING
        if name not in tuning:
            assert runner("n2", "start", **{name: value}).code in CONFIGURATION
    assert runner.monitor("n1").code == healthy.code
    assert runner.stop("n1", **{name: value}).code == OK
    assert runner.probe("n1").code == NOT_RUNNING


def test_stop_without_parameters_releases_what_was_started(runner: Runner) -> None:
    """Pacemaker passes none if the resource is deleted after a refresh."""
    assert runner.start("n1").code == OK
    assert runner.stop("n1", **dict.fromkeys(runner.parameters)).code == OK
    assert runner.probe("n1").code == NOT_RUNNING


def test_stop_without_any_known_parameters_warns(runner: Runner, agent: str) -> None:
    """The resource was deleted after a probe had found it active, and a probe stores nothing."""
    stopped = runner.stop("n1", instance="deleted", **dict.fromkeys(runner.parameters))
    has_warned = "WARNING: may still be active: the stop got no parameters" in stopped.stderr
    assert (stopped.code, has_warned) == (OK, agent != "instance-health")


# For each agent, a valid value that names something other than REQUIRED does.
CHANGED = {
    "elastic-ip": {"public_ip": "203.0.113.77"},
    "generic-service": {"start": "true", "stop": "true", "check": "false"},
    "instance-health": {},
    "ipsec-tunnel": {"connection": "nagoya"},
    "nlb-health-probe": {"port": "9077"},
    "postgresql": {"pgdata": "/srv/other"},
    "route-table-vip": {"ip": "10.1.0.77"},
    "route53-record": {"name": "other." + REQUIRED["route53-record"]["zone"]},
    "secondary-ip": {"ip": "10.0.1.77"},
    "transit-gateway-vip": {"ip": "10.1.0.77"},
}


def test_stop_with_changed_parameters_releases_what_was_started(runner: Runner, agent: str) -> None:
    """Pacemaker passes the new values after a cleanup."""
    assert runner.start("n1").code == OK
    assert runner.probe("n1", **CHANGED[agent]).code != NOT_RUNNING
    assert runner.stop("n1", **CHANGED[agent]).code == OK
    assert runner.probe("n1").code == NOT_RUNNING


def test_start_uses_the_default_of_what_only_tunes(runner: Runner, agent: str) -> None:
    """After a failure, a spelling error in such a parameter must not keep the service down."""
    if agent == "postgresql":
        pytest.skip("it has no such parameter")
    wrong = {each.name: each.wrong for each in parameters(agent) if each.only_tunes and each.wrong}
    assert wrong
    started = runner.start("n1", **wrong)
    assert started.code == OK
    assert all(f'WARNING: default used: {name}="' in started.stderr for name in wrong)
    healthy = runner.monitor("n1")
    seen = runner.monitor("n1", **wrong)
    assert seen.code == DEGRADED
    assert healthy.code or any(f'{name}="' in seen.reason for name in wrong)
    assert runner.stop("n1", **wrong).code == OK


# --- in a cluster --------------------------------------------------------------------------


def paragraphs(agent: str, text: str, name: str) -> dict[str, str]:
    """Return the description of each parameter: from its name (a pattern) to the next name."""
    pattern = "|".join(each.name for each in parameters(agent))
    parts = re.split(name.format(f"({pattern})"), text, flags=re.MULTILINE)
    return {key: " ".join(said.split()) for key, said in zip(parts[1::2], parts[2::2], strict=True)}


def test_pcs_describes_every_parameter(lab: Lab, agent: str) -> None:
    text = lab.exec("n1", "pcs", "resource", "describe", f"ocf:aws:{agent}", "--full").stdout
    said = paragraphs(agent, text, "^  {}(?=:| \\(|$)")
    for each in parameters(agent):
        assert each.default is None or f"Default: {each.default}." in said[each.name], each.name
    assert list(said) == [each.name for each in parameters(agent)]


def test_crm_describes_every_parameter(lab: Lab, agent: str) -> None:
    text = lab.exec("n1", "crm", "ra", "info", f"ocf:aws:{agent}").stdout
    said = paragraphs(agent, text, "^{}(?=\\*? \\()")
    for each in parameters(agent):
        default = "" if each.default is None else f", [{each.default}]"
        assert f"({each.type}{default}):" in said[each.name], each.name
    # Newer versions of crmsh sort them.
    assert sorted(said) == sorted(each.name for each in parameters(agent))


def test_ocf_tester_objects_only_to_the_metadata_of_ocf_1_1(lab: Lab, agent: str) -> None:
    if agent == "ipsec-tunnel":
        pytest.skip("its monitor needs a tunnel, see cluster/test_vpn.py")
    provide(lab, agent)
    given = REQUIRED[agent].copy()
    if any(each.name == "disable_source_dest_check" for each in parameters(agent)):
        given["disable_source_dest_check"] = "true"  # else the monitor reports the check
    assert ocf_tester.complaints(lab, "n1", agent, given) == []


@pytest.fixture
def resource(lab: Lab, agent: str) -> Iterator[str]:
    """Create a resource that the cluster does not start by itself."""
    name = "forced"
    provide(lab, agent)
    options = [f"{name}={value}" for name, value in REQUIRED[agent].items()]
    lab.exec("n1", "pcs", "resource", "create", name, f"ocf:aws:{agent}", *options, "--disabled")
    yield name
    lab.exec("n1", "crm_resource", "-r", name, "--force-stop")
    lab.exec("n1", "crm_resource", "-r", name, "--delete", "--resource-type=primitive")


def test_crm_resource_can_force_every_action(lab: Lab, resource: str) -> None:
    def force(what: str) -> int:
        return lab.exec("n1", "crm_resource", "-r", resource, what, check=False).returncode

    assert force("--validate") == OK
    assert force("--force-check") == NOT_RUNNING
    for what in ("--force-start", "--force-check", "--force-start", "--force-stop", "--force-stop"):
        assert force(what) == OK, what
    assert force("--force-check") == NOT_RUNNING
