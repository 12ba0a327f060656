# SPDX-License-Identifier: GPL-2.0-or-later
"""A stop of generic-service, for each origin and state of a service and each kind of stop command."""

import itertools
from collections.abc import Iterator
from pathlib import Path

import pytest
from harness import release
from harness.agent_runner import INSTALLED, Outcome, Runner
from harness.lab_names import lab_name
from harness.ocf import DEGRADED, FAILED, NOT_RUNNING, OK
from lab.handle import Lab
from lab.state import until

HOME = "/srv/jobs"
# A job scheduler with a status page. It takes the state that a request names, and runs jobs for as
# long as it holds its lock. The command returns when the port is open.
DAEMON = f"""#!/usr/bin/python3 -IS
import fcntl, os, socket, time
server, state = socket.create_server(("", 8080)), "healthy"
lock = open("{HOME}/lock", "w")
fcntl.flock(lock, fcntl.LOCK_EX)
if pid := os.fork():
    print(pid, file=lock, flush=True)
    os._exit(0)
os.setsid()
while state in ("healthy", "503"):
    with server.accept()[0] as client:
        if request := client.recv(4096).decode():
            state = request.split()[1][1:] or state
            if state == "closed":
                server.close()
            client.send(b"HTTP/1.0 %d -\\r\\n\\r\\n" % (200 if state == "healthy" else 503))
time.sleep(600)
"""
# As systemd with Type=oneshot and RemainAfterExit=yes: a failed ExecStop shows only in the state.
SYSTEMCTL = f"""#!/bin/sh
cd {HOME}
case $2$4 in
start) sh ./exec-start && echo active >unit ;;
stop) echo failed >unit; . ./exec-stop && echo inactive >unit ;;
show*) printf 'MainPID=%s\\nLoadState=loaded\\nActiveState=' "${{MAIN_PID-0}}"; cat unit ;;
esac
exit 0
"""
START = f"{HOME}/jobd </dev/null >/dev/null 2>&1"
ASK_MANAGER = f"echo >{HOME}/request; cat {HOME}/reply"
MANAGER = f"(cat {HOME}/request; {START}; echo >{HOME}/reply) </dev/null >/dev/null 2>&1 &"
HAS_ENDED = f"flock -n {HOME}/lock true"
END = f"{HAS_ENDED} || kill $(cat {HOME}/lock); flock {HOME}/lock true"
ASK = "curl -s http://127.0.0.1:8080"
PATH = {"PATH": f"{HOME}:/usr/sbin:/usr/bin"}

ORIGINS = ["agent", "hand", "restarted", "renamed", "manager", "unit"]
STATES = ["healthy", "503", "hanging", "closed", "crashed"]
STOPS = {"works": END, "lies": "true", "fails": "false", "hangs": "exec sleep 600"}


@pytest.fixture(scope="module")
def machine(agents: Path) -> Iterator[Lab]:
    with Lab.running(lab_name("stops"), nodes=1, with_cluster=False, agents=agents) as lab:
        lab.exec("n1", "sh", "-ec", f"mkdir {HOME}; mkfifo {HOME}/request {HOME}/reply")
        for name, text in (("jobd", DAEMON), ("systemctl", SYSTEMCTL)):
            write(lab, name, text)
        yield lab


def write(lab: Lab, name: str, text: str) -> None:
    lab.exec("n1", "sh", "-ec", 'printf "%s\\n" "$1" >"$0"; chmod 755 "$0"', f"{HOME}/{name}", text)


def sh(jobs: Runner, script: str) -> str:
    return jobs.lab.exec("n1", "sh", "-ec", script).stdout


def runs_jobs(jobs: Runner) -> bool:
    return sh(jobs, f"{HAS_ENDED} || echo runs") != ""


@pytest.fixture
def jobs(machine: Lab) -> Iterator[Runner]:
    given = {"start": START, "stop": "false", "check_url": "http://localhost:8080/"}
    runner = Runner(machine, "generic-service", instance="jobs", **given)
    runner.clean()
    yield runner
    sh(runner, END)
    sh(runner, f"for p in $(pgrep -fx '{HOME}/docker 600'); do kill -9 $p || true; done")


def bring_up(jobs: Runner, origin: str) -> None:
    """Start the service, and let a monitor see it."""
    if origin in ("manager", "unit"):
        sh(jobs, f"echo inactive >{HOME}/unit; {MANAGER}")
        jobs.parameters["start"] = ASK_MANAGER
    if origin == "unit":
        write(jobs.lab, "exec-start", ASK_MANAGER)
        write(jobs.lab, "exec-stop", jobs.parameters["stop"])
        jobs.parameters |= {"unit": "jobs", "start": None, "stop": None}
    if origin != "hand":
        name = "former" if origin == "renamed" else "jobs"
        assert jobs.start("n1", instance=name, environment=PATH).code == OK
    if origin in ("hand", "restarted"):
        sh(jobs, f"{END}; {START}")
    assert jobs.monitor("n1", environment=PATH).code == OK


def enter(jobs: Runner, state: str) -> None:
    sh(jobs, END if state == "crashed" else f"curl -s http://127.0.0.1:8080/{state}")


def stop(jobs: Runner, expected: int) -> Outcome:
    """A stop that must fail may wait until its timeout, so it gets a short one."""
    timeout_ms = 20000 if expected == OK else 2500
    stopped = jobs.stop("n1", timeout_ms=timeout_ms, grace_ms=20000, environment=PATH)
    assert stopped.code == expected
    return stopped


@pytest.mark.parametrize(
    ("origin", "state", "command"),
    [
        pytest.param(*cell, marks=[] if "503" in cell and "hangs" not in cell else pytest.mark.long)
        for cell in itertools.product(ORIGINS, STATES, STOPS)
    ],
)
def test_stop_succeeds_only_after_the_end(
    jobs: Runner, origin: str, state: str, command: str
) -> None:
    jobs.parameters["stop"] = STOPS[command]
    bring_up(jobs, origin)
    enter(jobs, state)
    if origin == "agent" or command == "works" or (state, command) == ("crashed", "lies"):
        stop(jobs, OK)
        assert not runs_jobs(jobs)
        assert jobs.probe("n1", environment=PATH).code == NOT_RUNNING
    else:
        stop(jobs, FAILED)
        assert runs_jobs(jobs) == (state != "crashed"), "only own processes get signals"
        if state in ("503", "closed"):
            assert jobs.probe("n1", environment=PATH).code == FAILED


@pytest.mark.parametrize("origin", ["agent", "restarted", "manager", "unit"])
def test_failed_command_without_a_known_port(jobs: Runner, origin: str) -> None:
    jobs.parameters |= {"check_url": None, "check": "curl -sf http://127.0.0.1:8080/"}
    bring_up(jobs, origin)
    enter(jobs, "503")
    stop(jobs, OK if origin == "agent" else FAILED)
    assert runs_jobs(jobs) == (origin != "agent")


def test_restart_that_no_monitor_has_seen(jobs: Runner) -> None:
    jobs.parameters["stop"] = "true"
    bring_up(jobs, "agent")
    sh(jobs, f"{END}; {START}")
    enter(jobs, "503")
    assert "(jobd) of the service still runs" in stop(jobs, FAILED).reason


@pytest.mark.parametrize("more", [{}, {"user": "missing"}], ids=["port-taken", "refused"])
def test_other_program_on_the_port_fences_no_standby(jobs: Runner, more: dict[str, str]) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    jobs.parameters |= {"check_port": "8080", **more}
    assert jobs.start("n1").code != OK
    stop(jobs, OK)
    assert jobs.probe("n1").code == NOT_RUNNING
    stop(jobs, OK)
    assert runs_jobs(jobs)


def test_proxy_is_not_the_service_even_after_its_restart(jobs: Runner) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    jobs.parameters |= {"start": f"sleep 600 & {ASK}/healthy", "stop": f"{ASK}/503; false"}
    bring_up(jobs, "restarted")
    stop(jobs, OK)
    assert runs_jobs(jobs)


def test_shared_daemon_is_spared_without_kill_leftovers(jobs: Runner) -> None:
    shared = f"sleep 600 & echo $! >{HOME}/shared"
    jobs.parameters |= {"start": f"{shared}; {START}", "kill_leftovers": "false"}
    bring_up(jobs, "agent")
    enter(jobs, "closed")
    for command, code in (("fails", FAILED), ("lies", FAILED), ("works", OK)):
        jobs.parameters["stop"] = STOPS[command]
        stop(jobs, code)
    sh(jobs, f"pid=$(cat {HOME}/shared); ps -o stat= -p $pid | grep -qv Z; kill $pid")


def test_kill_leftovers_counts_beside_a_check_that_has_never_passed(jobs: Runner) -> None:
    jobs.parameters |= {"start": f"sleep 600 & echo $! >{HOME}/shared; {START}", "stop": END}
    bring_up(jobs, "agent")
    assert jobs.stop("n1", kill_leftovers="false", check="false").code == OK
    sh(jobs, f"pid=$(cat {HOME}/shared); ps -o stat= -p $pid | grep -qv Z; kill $pid")


def test_stop_that_could_end_nothing_is_refused(jobs: Runner) -> None:
    refused = jobs("n1", "validate-all", stop="true", kill_leftovers="false")
    assert "nothing ends the service" in refused.reason


def test_daemon_that_is_still_starting_is_not_stopped_by_a_failed_command(jobs: Runner) -> None:
    jobs.parameters |= {"start": "sleep 600 & false", "kill_leftovers": "false"}
    assert jobs.start("n1").code == FAILED
    stop(jobs, FAILED)
    assert jobs.stop("n1", kill_leftovers="true").code == OK


def test_end_of_a_managers_client_is_not_the_end_of_a_hanging_service(jobs: Runner) -> None:
    sh(jobs, MANAGER)
    jobs.parameters |= {"start": f"{ASK_MANAGER}; sleep 600 &", "check_url": None, "check": ASK}
    bring_up(jobs, "agent")
    enter(jobs, "hanging")
    stop(jobs, FAILED)


def use_container(jobs: Runner, start: str) -> None:
    """The engine runs the service, and only a command checks it."""
    sh(jobs, f"cp -f /bin/sleep {HOME}/docker; cp -f /bin/sleep {HOME}/podman; {MANAGER}")
    jobs.parameters |= {"start": f"{ASK_MANAGER}; {start}", "check_url": None, "check": f"{ASK} -f"}


@pytest.mark.parametrize(
    ("client", "command", "code"),
    [
        (f"{HOME}/docker 600 &", "fails", FAILED),
        (f"({HOME}/podman 600; true) &", "fails", FAILED),
        (f"{HOME}/docker 600 &", "works", OK),
    ],
    ids=["docker", "podman-in-a-script", "stopped"],
)
def test_client_of_a_container_engine_is_not_the_service(
    jobs: Runner, client: str, command: str, code: int
) -> None:
    use_container(jobs, client)
    jobs.parameters["stop"] = STOPS[command]
    bring_up(jobs, "agent")
    enter(jobs, "503")
    stop(jobs, code)
    assert runs_jobs(jobs) == (code == FAILED)


def test_container_that_outlives_its_client_is_not_forgotten(jobs: Runner) -> None:
    use_container(jobs, f"sleep 600 & {HOME}/docker 600 & echo $! >{HOME}/client")
    bring_up(jobs, "agent")
    sh(jobs, f"kill $(cat {HOME}/client)")
    assert jobs.monitor("n1").code == OK
    enter(jobs, "503")
    stop(jobs, FAILED)


def run_job_in_container(jobs: Runner) -> None:
    """A part of the service ignores SIGTERM, and has a client as its child."""
    sh(jobs, f"cp -f /bin/sleep {HOME}/docker")
    job = f"{HOME}/docker 600 & echo $! >{HOME}/client; wait; exec sleep 600"
    jobs.parameters["start"] = f"(trap '' TERM; {job}) & {START}"
    bring_up(jobs, "agent")


@pytest.mark.parametrize(("command", "state"), [("fails", "crashed"), ("lies", "healthy")])
def test_listener_that_runs_a_job_in_a_container_is_the_service(
    jobs: Runner, command: str, state: str
) -> None:
    jobs.parameters["stop"] = STOPS[command]
    run_job_in_container(jobs)
    enter(jobs, state)
    jobs.monitor("n1")
    assert jobs.stop("n1", timeout_ms=6000, grace_ms=20000).code == OK
    assert not runs_jobs(jobs)


def test_ended_job_in_a_container_is_forgotten(jobs: Runner) -> None:
    jobs.parameters |= {"check_url": None, "check": f"{ASK} -f"}
    run_job_in_container(jobs)
    sh(jobs, f"p=$(cat {HOME}/client); kill -9 $p; while [ -e /proc/$p ]; do sleep 0.1; done")
    assert jobs.monitor("n1").code == OK
    assert jobs.stop("n1", timeout_ms=6000, grace_ms=20000).code == OK
    assert not runs_jobs(jobs)


def test_client_beside_an_own_listener_counts_if_the_start_has_left_it(jobs: Runner) -> None:
    sh(jobs, f"cp -f /bin/sleep {HOME}/docker")
    jobs.parameters["start"] = f"{HOME}/docker 600 & {START}"
    bring_up(jobs, "agent")
    stop(jobs, FAILED)


# A client whose container ignores SIGTERM.
STUBBORN = f"(trap '' TERM; exec {HOME}/docker 600) & echo $! >{HOME}/client"
END_CLIENT = f"kill -9 $(cat {HOME}/client)"


@pytest.mark.parametrize(
    ("start", "more"),
    [
        (STUBBORN, {"stop": "true"}),
        (STUBBORN, {}),
        (STUBBORN, {"kill_leftovers": "false"}),
        (f"({STUBBORN}; wait) &", {}),
    ],
    ids=["no-command", "kill", "no-signals", "in-a-script"],
)
def test_container_runs_as_long_as_its_client(
    jobs: Runner, start: str, more: dict[str, str]
) -> None:
    use_container(jobs, start)
    jobs.parameters |= {"stop": f"kill $(cat {HOME}/client)", **more}
    bring_up(jobs, "agent")
    enter(jobs, "503")
    for _ in range(2):
        assert "(docker) still runs, and so does its container" in stop(jobs, FAILED).reason
    jobs.parameters["stop"] = f"{END}; {END_CLIENT}"
    stop(jobs, OK)


def test_container_that_descends_from_the_start_is_killed(jobs: Runner) -> None:
    sh(jobs, f"cp -f /bin/sleep {HOME}/podman; cp -f /bin/sleep {HOME}/conmon")
    start = f"trap '' TERM; {HOME}/podman 600 & {HOME}/conmon 600 & {START}"
    jobs.parameters |= {"start": start, "stop": "true", "check_url": None, "check": f"{ASK} -f"}
    bring_up(jobs, "agent")
    assert jobs.stop("n1", timeout_ms=10000, grace_ms=20000).code == OK
    assert not runs_jobs(jobs)


def test_service_that_was_warming_up_before_the_start(jobs: Runner) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    jobs.parameters |= {"start": f"{ASK}/healthy", "stop": f"{ASK}/closed"}
    bring_up(jobs, "agent")
    stop(jobs, FAILED)


def test_restart_with_a_mistyped_check_uses_the_old_one(jobs: Runner) -> None:
    """After a refresh, Pacemaker restarts a resource instead of reloading it."""
    bring_up(jobs, "agent")
    jobs.parameters["check"] = "tesst"
    stop(jobs, OK)
    assert (jobs.start("n1").code, jobs.monitor("n1").code) == (OK, DEGRADED)
    assert jobs.monitor("n1", check="true").code == OK


def test_check_that_was_changed_while_the_service_was_elsewhere_counts(jobs: Runner) -> None:
    bring_up(jobs, "agent")
    stop(jobs, OK)
    assert jobs.start("n1", check="false", timeout_ms=3000, grace_ms=20000).code == FAILED


def test_replacement_that_only_a_probe_has_seen_is_stopped_too(jobs: Runner) -> None:
    former = {"start": "sleep 601 &", "check_url": None, "check": "pgrep -fx 'sleep 601'"}
    assert jobs.start("n1", **former).code == OK
    sh(jobs, START)
    jobs.parameters["stop"] = END
    assert jobs.probe("n1").code == OK
    stop(jobs, OK)
    assert not runs_jobs(jobs)


def use_unit(jobs: Runner, start: str, **more: str | None) -> None:
    """The stop of this unit ends nothing."""
    for name, text in (("unit", "inactive"), ("exec-start", start), ("exec-stop", "true")):
        write(jobs.lab, name, text)
    jobs.parameters |= {"unit": "jobs", "start": None, "stop": None, **more}


@pytest.mark.parametrize("main_pid", ["4242", "0"], ids=["wrapper", "oneshot"])
@pytest.mark.parametrize(("check", "code"), [(ASK, FAILED), ("test -d /", OK)])
def test_check_of_a_unit_counts_if_it_can_fail(
    jobs: Runner, main_pid: str, check: str, code: int
) -> None:
    sh(jobs, MANAGER)
    use_unit(jobs, ASK_MANAGER, check_url=None, check=check)
    environment = PATH | {"MAIN_PID": main_pid}
    assert jobs.start("n1", environment=environment).code == OK
    jobs.parameters["check_timeout"] = "19s"
    assert jobs.monitor("n1", environment=environment).code == OK
    stop(jobs, code)


def test_unit_that_still_answers_through_its_proxy(jobs: Runner) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    use_unit(jobs, f"{ASK}/healthy")
    assert jobs.start("n1", environment=PATH | {"MAIN_PID": "4242"}).code == OK
    stop(jobs, FAILED)


def test_unit_that_was_stopped_by_hand_is_forgotten(jobs: Runner) -> None:
    sh(jobs, MANAGER)
    use_unit(jobs, ASK_MANAGER)
    bring_up(jobs, "agent")
    sh(jobs, f"{END}; {START}; {ASK}/503")
    use_unit(jobs, "false")
    write(jobs.lab, "exec-stop", "false")
    assert jobs.probe("n1", environment=PATH).code == NOT_RUNNING
    assert jobs.start("n1", environment=PATH).code == FAILED
    stop(jobs, OK)


def test_new_path_of_the_check_does_not_hide_a_restart_by_hand(jobs: Runner) -> None:
    jobs.parameters |= {"start": f"sleep 600 & {START}", "stop": f"{ASK}/503"}
    bring_up(jobs, "agent")
    sh(jobs, f"{END}; {START}")
    jobs.parameters["check_url"] = "http://127.0.0.1:8080/"
    assert jobs.monitor("n1").code == OK
    stop(jobs, FAILED)


def test_leftover_that_the_start_has_replaced_has_no_successors(jobs: Runner) -> None:
    sh(jobs, f"{START}; {ASK}/503")
    jobs.parameters |= {"start": f"{END}; {START}", "stop": f"{ASK}/503"}
    bring_up(jobs, "restarted")
    stop(jobs, FAILED)


def test_shared_daemon_of_an_earlier_start_fences_no_standby(jobs: Runner) -> None:
    jobs.parameters |= {"start": f"sleep 600 & {START}", "stop": END, "kill_leftovers": "false"}
    bring_up(jobs, "agent")
    stop(jobs, OK)
    jobs.parameters |= {"start": "false", "stop": "false"}
    assert jobs.start("n1").code == FAILED
    stop(jobs, OK)
    assert jobs.stop("n1", kill_leftovers="true").code == OK


def test_job_is_awaited_without_kill_leftovers(jobs: Runner) -> None:
    job = "os.setsid(); os.spawnlp(os.P_NOWAIT, 'sleep', 'sleep', '602')"
    write(jobs.lab, "busy", DAEMON.replace("os.setsid()", job))
    jobs.parameters |= {"start": f"{HOME}/busy", "stop": END, "kill_leftovers": "false"}
    bring_up(jobs, "agent")
    stop(jobs, FAILED)
    assert jobs.stop("n1", kill_leftovers="true", stop="true").code == OK


def test_start_may_have_its_proxy_restarted(jobs: Runner) -> None:
    sh(jobs, f"{START}; {MANAGER}")
    enter(jobs, "503")
    jobs.parameters |= {"start": f"sleep 600 & {END}; {ASK_MANAGER}", "stop": f"{ASK}/503"}
    bring_up(jobs, "agent")
    stop(jobs, OK)


@pytest.mark.parametrize("state", ["closed", "hanging"])
def test_other_program_turns_out_to_be_the_service(jobs: Runner, state: str) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    assert jobs.start("n1").code == FAILED
    stop(jobs, OK)
    enter(jobs, "healthy")
    jobs.parameters["stop"] = f"{ASK}/{state}"
    assert jobs.monitor("n1").code == OK
    stop(jobs, FAILED)


def test_resources_with_the_same_start_keep_their_old_checks(jobs: Runner) -> None:
    bring_up(jobs, "agent")
    assert jobs.monitor("n1", instance="twin").code == OK
    assert jobs.monitor("n1", check="tesst").code == DEGRADED


def test_former_port_may_go_to_another_program(jobs: Runner) -> None:
    bring_up(jobs, "agent")
    sh(jobs, f"{END}; touch {HOME}/up")
    jobs.parameters |= {"start": f"touch {HOME}/up", "stop": f"rm {HOME}/up"}
    jobs.parameters |= {"check_url": None, "check": f"test -e {HOME}/up"}
    assert jobs.monitor("n1").code == OK
    sh(jobs, START)
    stop(jobs, OK)
    assert runs_jobs(jobs)


def test_check_may_be_changed_to_go_through_a_younger_proxy(jobs: Runner) -> None:
    jobs.parameters |= {"start": "sleep 601 &", "stop": f"{ASK}/503"}
    assert jobs.start("n1", check_url=None, check="pgrep -fx 'sleep 601'").code == OK
    sh(jobs, START)
    assert (jobs("n1", "reload-agent").code, jobs.monitor("n1").code) == (OK, OK)
    stop(jobs, OK)


# --- services that version 0.3.0 has started -------------------------------------------------------


def start_by_the_release(jobs: Runner, agents: Path) -> None:
    released = release.agents(release.build(release.FOURTH) / "build")[jobs.agent]
    copy = agents / ".released"
    copy.write_bytes(released.read_bytes())
    copy.chmod(0o755)
    old = Runner(jobs.lab, jobs.agent, **jobs.parameters)
    old.program = f"{INSTALLED}/{copy.name}"
    assert old.start("n1").code == OK
    copy.unlink()
    assert jobs.probe("n1").code == OK


def test_daemon_of_the_release_is_still_the_agents_own(jobs: Runner, agents: Path) -> None:
    start_by_the_release(jobs, agents)
    stop(jobs, OK)
    assert not runs_jobs(jobs)


@pytest.mark.parametrize("daemon", ["sleep 600 &", ""], ids=["own", "in-a-manager"])
def test_service_of_the_release_behind_a_proxy(jobs: Runner, agents: Path, daemon: str) -> None:
    sh(jobs, START)
    enter(jobs, "503")
    age = f"ps -o etimes= -p $(cat {HOME}/lock)"
    until(lambda: daemon or int(sh(jobs, age)) > 4, 60, "the proxy to be clearly older", 1)
    jobs.parameters |= {"start": f"{daemon} {ASK}/healthy", "stop": f"{ASK}/503"}
    start_by_the_release(jobs, agents)
    if daemon:
        sh(jobs, f"{END}; {START}")
    assert jobs.monitor("n1").code == OK
    stop(jobs, OK)


def test_nat_gateway_of_the_release_whose_rules_were_flushed(jobs: Runner, agents: Path) -> None:
    verbs = {"start": "add", "stop": "delete", "check": "list"}
    jobs.parameters |= {name: f"nft {verb} table ip ocf_aws_gw" for name, verb in verbs.items()}
    jobs.parameters["check_url"] = None
    start_by_the_release(jobs, agents)
    sh(jobs, jobs.parameters["stop"])
    assert jobs.monitor("n1").code == FAILED
    stop(jobs, OK)
