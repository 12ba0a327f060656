# SPDX-License-Identifier: GPL-2.0-or-later
"""The command `aws-lab`."""

import argparse
import json
import os
import signal
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from lab import clock, cluster, incidents, lifecycle, netns, node, power, tables, volume, watchdog
from lab.aws.client import PREDECESSORS, Control, ControlError
from lab.aws.instance_events import KINDS as EVENT_KINDS
from lab.handle import Lab
from lab.state import (
    DEFAULT_NAME,
    REPOSITORY,
    LabError,
    State,
    clean_up_on_sigterm,
    running_labs,
)
from lab.topology import SCENARIOS, Topology

DEFAULT_AGENTS = REPOSITORY / "build" / "agents"
# ssh and scp for programs of this host that reach the nodes.
SSH = Path(__file__).with_name("ssh")


def _running(arguments: argparse.Namespace) -> tuple[State, Topology]:
    """Return the lab a command is about. Raises LabError when it is not up."""
    state = State(arguments.lab)
    if not state.topology_json.exists():
        labs = running_labs()
        others = f"; running: {', '.join(labs)} (choose with --lab)" if labs else ""
        raise LabError(f"lab '{state.name}' is not up: start it with 'aws-lab up'{others}")
    return state, Topology.load(state)


def _up(arguments: argparse.Namespace) -> None:
    if os.geteuid() != 0:
        raise LabError("a lab needs root to create network namespaces")
    lab = Lab.up(
        arguments.lab,
        nodes=arguments.nodes,
        scenario=arguments.scenario,
        agents=arguments.agents or _built_agents(),
        with_cluster=arguments.cluster,
        quorum_device=arguments.quorum_device,
        clocks=arguments.clocks,
        syslog=arguments.syslog,
        cross_zone=arguments.cross_zone,
        source_dest_check=arguments.source_dest_check,
        fence_agent=arguments.fence_agent,
        watchdog=arguments.watchdog,
        volumes=arguments.volumes,
        node_names=arguments.node_names,
        node_hosts=arguments.node_hosts,
        with_copies=arguments.copies,
        machines=arguments.machines,
        machine_clients=arguments.machine_clients,
        package=arguments.package,
        round_trip_ms=arguments.round_trip,
        progress=lambda text: print(f"  {text}", flush=True),
    )
    print(_summary(lab.files, lab.topology))


def _built_agents() -> Path | None:
    if DEFAULT_AGENTS.is_dir():
        return DEFAULT_AGENTS
    print(f"aws-lab: {DEFAULT_AGENTS} is missing; run 'make' first to install ocf:aws on the nodes")
    return None


def _summary(state: State, topology: Topology) -> str:
    lines = [f"Lab '{state.name}' is up."]
    for member in topology.members.values():
        eni = member.enis[0]
        lines.append(
            f"  {member.name:<10} {eni.ip:<14} {member.region or '-':<14} {eni.subnet.name:<10} "
            f"{member.instance or '-':<19}  {eni.id or '-'}"
        )
    options = f" --lab {state.name}" if state.name != DEFAULT_NAME else ""
    first = next(iter(topology.members))
    lines += [
        f"A shell on a node:  cts/aws-lab{options} shell {first}",
        f"One command:        cts/aws-lab{options} exec {first} -- pcs status",
        f"Remove the lab:     cts/aws-lab{options} down",
    ]
    return "\n".join(lines)


def _down(arguments: argparse.Namespace) -> None:
    state = State(arguments.lab)
    if not lifecycle.down(state):
        print(f"Lab '{state.name}' is not up.")


def _command_line(arguments: argparse.Namespace) -> list[str]:
    argv: list[str] = arguments.command
    if argv[:1] == ["--"]:
        argv = argv[1:]
    if not argv:
        raise LabError("the command is missing: add it after --")
    return argv


def _exec(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    _become(state, topology, arguments.node, _command_line(arguments))


def _shell(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    prompt = f"PS1=[{state.name}] \\u@{arguments.node}:\\w\\$ "
    _become(state, topology, arguments.node, ["env", prompt, "bash", "--norc", "-i"])


def _become(state: State, topology: Topology, name: str, argv: list[str]) -> None:
    node.wait_reachable(state, topology.member(name).name)
    command = node.command(state, name, argv, terminal=sys.stdin.isatty() and sys.stdout.isatty())
    os.execvp(command[0], command)


def _status(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    Control(state.dir).topology()
    print(_summary(state, topology))
    for name in topology.members:
        print(f"  {name}: {'running' if node.has_power(state, name) else 'off'}")
    for reset in watchdog.resets(state, topology):
        ago_s = time.monotonic() - reset.t
        print(f"  {reset.node}: reset by its watchdog {ago_s:.0f} s ago, cause: {reset.cause}")


def _with_ssh(arguments: argparse.Namespace) -> None:
    """Replace this process with a command of this host. The command has a client's network, finds
    the nodes by name and reaches them by ssh.
    """
    state, topology = _running(arguments)
    client = next(member.name for member in topology.members.values() if not member.in_cluster)
    hosts = str(state.node(client) / "hosts")
    environment = os.environ | {"AWS_LAB": state.name, "PATH": f"{SSH}:{os.environ['PATH']}"}
    enter = 'mount --bind "$0" /etc/hosts && hostname "$1" && shift && exec "$@"'
    there = ["unshare", "--mount", "--uts", "sh", "-c", enter, hosts, node.TEST_SUITE]
    command = netns.inside(state.netns(client), [*there, *_command_line(arguments)])
    os.execvpe(command[0], command, environment)


def _kill(arguments: argparse.Namespace) -> None:
    power.kill(*_running(arguments), arguments.node)


def _hibernate(arguments: argparse.Namespace) -> None:
    _lab(arguments).hibernate(arguments.node)


def _freeze(arguments: argparse.Namespace) -> None:
    power.freeze(*_running(arguments), arguments.node)


def _thaw(arguments: argparse.Namespace) -> None:
    power.thaw(*_running(arguments), arguments.node)


def _cut(arguments: argparse.Namespace) -> None:
    power.cut(*_running(arguments), arguments.a, arguments.b)


def _heal(arguments: argparse.Namespace) -> None:
    if arguments.pair and len(arguments.pair) != 2:
        raise LabError("heal needs the two ends of a cut, or no argument to undo every cut")
    if arguments.pair:
        power.mend(*_running(arguments), *arguments.pair)
    else:
        power.heal(*_running(arguments))


def _region_cut(arguments: argparse.Namespace) -> None:
    both = arguments.api == arguments.network
    power.cut_region(
        *_running(arguments), arguments.region, arguments.api or both, arguments.network or both
    )


def _region_cut_vpn(arguments: argparse.Namespace) -> None:
    power.cut_vpn(*_running(arguments), arguments.region)


def _region_heal(arguments: argparse.Namespace) -> None:
    power.heal_region(*_running(arguments), arguments.region)


def _internet_cut(arguments: argparse.Namespace) -> None:
    power.cut_internet(*_running(arguments), arguments.ping)


def _internet_heal(arguments: argparse.Namespace) -> None:
    power.heal_internet(*_running(arguments))


def _clock(arguments: argparse.Namespace) -> None:
    clock.set_error(*_running(arguments), arguments.node, arguments.seconds)


def _volume_of(arguments: argparse.Namespace) -> tuple[State, str]:
    state, topology = _running(arguments)
    return state, topology.member(arguments.node).name


def _volume_hang(arguments: argparse.Namespace) -> None:
    volume.hang(*_volume_of(arguments), arguments.kind, arguments.seconds)


def _volume_slow(arguments: argparse.Namespace) -> None:
    volume.slow(*_volume_of(arguments), arguments.iops, arguments.kind, arguments.seconds)


def _volume_release(arguments: argparse.Namespace) -> None:
    volume.release(*_volume_of(arguments), arguments.kind)


def _power(arguments: argparse.Namespace) -> None:
    power.switch(*_running(arguments), arguments.node, arguments.how, arguments.instance)


def _settings(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    control = Control(state.dir)
    for name, value in control.settings(**dict(arguments.settings)).items():
        print(f"{name}={json.dumps(value)}")


def _fault_add(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    service, _, action = arguments.target.partition(":")
    if arguments.node:
        topology.member(arguments.node)
    Control(state.dir).add_fault(
        service,
        arguments.kind,
        action=action or None,
        count=arguments.count,
        node=arguments.node,
        region=arguments.region,
        param=arguments.param,
        match=dict(arguments.match),
        lists=arguments.lists,
        percent=arguments.percent,
    )


def _incident(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    incident = incidents.INCIDENTS[arguments.name]
    incident.begin(Control(state.dir))
    print(f"{incident.story}\nSource: {incident.source}\n'fault clear' ends the incident.")


def _fault_list(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    print(tables.faults(Control(state.dir).faults()))


def _fault_clear(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    Control(state.dir).clear_faults(arguments.id)


def _event_announce(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    topology.member(arguments.node)
    Control(state.dir).announce_event(arguments.node, arguments.kind, arguments.seconds)


def _event_withdraw(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    topology.member(arguments.node)
    Control(state.dir).withdraw_event(arguments.node, arguments.kind)


def _instance(arguments: argparse.Namespace) -> None:
    state, topology = _running(arguments)
    topology.member(arguments.node)
    Control(state.dir).make_instance(arguments.node, arguments.kind)


def _lab(arguments: argparse.Namespace) -> Lab:
    state, _ = _running(arguments)
    return Lab(state.name)


def _launch(arguments: argparse.Namespace) -> None:
    print(_lab(arguments).launch(arguments.node, arguments.address, dict(arguments.tags)))


def _terminate(arguments: argparse.Namespace) -> None:
    _lab(arguments).terminate(arguments.which)


def _replace(arguments: argparse.Namespace) -> None:
    print(_lab(arguments).replace(arguments.node, arguments.predecessor, arguments.snapshot))


def _snapshot(arguments: argparse.Namespace) -> None:
    print(_lab(arguments).snapshot(arguments.node))


def _restore(arguments: argparse.Namespace) -> None:
    _lab(arguments).restore(arguments.node, arguments.snapshot)


def _copy(arguments: argparse.Namespace) -> None:
    print(_lab(arguments).start_copy(arguments.node, arguments.snapshot))


def _requests(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    control = Control(state.dir)
    requests = control.requests()
    print(json.dumps(requests, indent=2) if arguments.json else tables.requests(requests))
    if arguments.clear:
        control.clear_requests()


def _state(arguments: argparse.Namespace) -> None:
    state, _ = _running(arguments)
    control = Control(state.dir)
    snapshot = control.state()
    if arguments.json:
        print(json.dumps(snapshot, indent=2))
    else:
        print(tables.state(snapshot, _health(control, snapshot)))


def _health(control: Control, snapshot: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the current answer of DescribeTargetHealth for the snapshot's targets."""
    found: dict[str, dict[str, Any]] = {}
    for name, region in snapshot["regions"].items():
        for group in region["target_groups"]:
            targets = [{"Id": target["id"]} for target in group["targets"]]
            asked = {"TargetGroupArn": group["id"], "Targets": targets}
            answer = control.aws(name, "elasticloadbalancing", "DescribeTargetHealth", **asked)
            found[group["id"]] = {
                item["Target"]["Id"]: item["TargetHealth"]
                for item in answer["TargetHealthDescriptions"]
            }
    return found


# --- command line --------------------------------------------------------------------------


def _number_or_text(text: str) -> float | str:
    try:
        return float(text)
    except ValueError:
        return text


def _numbers(text: str) -> list[int]:
    try:
        return [int(item) for item in text.split(",")]
    except ValueError:
        raise argparse.ArgumentTypeError(f"'{text}' is not a list such as 37,201") from None


def _pair(text: str) -> tuple[str, str]:
    key, equals, value = text.partition("=")
    if not equals:
        raise argparse.ArgumentTypeError(f"'{text}' is not PARAMETER=VALUE")
    return key, value


def _setting(text: str) -> tuple[str, Any]:
    name, value = _pair(text)
    try:
        return name, json.loads(value)
    except ValueError:
        return name, value


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="aws-lab", description="Simulate AWS with a real Pacemaker cluster on this host."
    )
    parser.add_argument(
        "--lab",
        metavar="NAME",
        default=os.environ.get("AWS_LAB", DEFAULT_NAME),
        help="name of the lab (default: $AWS_LAB, else '%(default)s'); several labs can run in parallel",
    )
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def add(
        name: str, run: Callable[[argparse.Namespace], None], text: str, *positional: str
    ) -> argparse.ArgumentParser:
        command = commands.add_parser(name, help=text, description=text)
        command.set_defaults(run=run)
        for argument in positional:
            command.add_argument(argument, metavar=argument.upper())
        return command

    up = add("up", _up, "start a lab")
    up.add_argument("--nodes", type=int, metavar="N", help="number of cluster nodes, default 2")
    up.add_argument(
        "--node-names",
        type=lambda text: text.split(","),
        metavar="NAME,...",
        help="names of the nodes, instead of n1, n2 ...",
    )
    up.add_argument(
        "--node-hosts",
        type=_numbers,
        metavar="N,...",
        help="last number of each node's address, instead of 10",
    )
    up.add_argument("--scenario", default="textbook", help=f"{', '.join(SCENARIOS)}")
    up.add_argument(
        "--agents", type=Path, metavar="DIR", help="directory with the ocf:aws agents for the nodes"
    )
    up.add_argument(
        "--no-cluster",
        dest="cluster",
        action="store_false",
        help="start machines and AWS, but no cluster",
    )
    up.add_argument("--quorum-device", metavar="CLIENT", help="run corosync-qnetd on this client")
    up.add_argument("--clocks", action="store_true", help="allow the command `clock`")
    up.add_argument("--copies", action="store_true", help="allow the command `copy`")
    up.add_argument("--round-trip", type=int, metavar="MS", help="a delay between the regions")
    up.add_argument("--syslog", action="store_true", help="nodes write /var/log/messages")
    up.add_argument(
        "--cross-zone", action="store_true", help="load balancers use their targets in all zones"
    )
    up.add_argument(
        "--no-source-dest-check",
        dest="source_dest_check",
        action="store_false",
        help="switch the source/destination check of the nodes' interfaces off",
    )
    up.add_argument(
        "--fence-agent",
        choices=(*cluster.FENCE_AGENTS, cluster.NO_FENCE_AGENT),
        help=f"agent that fences the nodes, default {cluster.FENCE_AGENTS[0]}",
    )
    up.add_argument(
        "--watchdog",
        action="store_true",
        help="nodes have a watchdog and sbd; a cluster needs three nodes or a quorum device",
    )
    up.add_argument(
        "--volume",
        dest="volumes",
        action="append",
        default=[],
        choices=volume.KINDS,
        help="nodes have this volume, for the command `volume`; can be given twice",
    )
    up.add_argument(
        "--machines",
        action="store_true",
        help="nodes are guests with their own kernel and systemd, instead of namespaces",
    )
    up.add_argument(
        "--machine-client",
        dest="machine_clients",
        action="append",
        default=[],
        metavar="CLIENT",
        help="with --machines: this client is one, too",
    )
    up.add_argument(
        "--package",
        type=Path,
        metavar="FILE",
        help="with --machines: the package of ocf-aws, default that of 'make deb'",
    )
    add("down", _down, "remove the lab")
    add("status", _status, "show the machines of the lab")
    execute = add("exec", _exec, "run a command on a node or client", "node")
    execute.add_argument("command", nargs=argparse.REMAINDER, metavar="-- COMMAND")
    with_ssh = add(
        "with-ssh", _with_ssh, "run a command of this host that reaches the nodes by ssh"
    )
    with_ssh.add_argument("command", nargs=argparse.REMAINDER, metavar="-- COMMAND")
    add("shell", _shell, "open a shell on a node or client", "node")
    add("kill", _kill, "power a node off; AWS still reports it as running", "node")
    add("hibernate", _hibernate, "hibernate an instance of the kind 'hibernation'", "node")
    add("freeze", _freeze, "stop all processes of a node", "node")
    add("thaw", _thaw, "continue the processes of a frozen node", "node")
    add("cut", _cut, "drop packets between two machines, or a machine and 'aws'", "a", "b")
    heal = add("heal", _heal, "undo one cut, or every cut")
    heal.add_argument("pair", nargs="*", metavar="A B")
    step = add("clock", _clock, "set a node's clock ahead of the host's, or back", "node")
    step.add_argument(
        "seconds", type=float, metavar="SECONDS", help="difference to the host's clock; 0 resets it"
    )
    region = commands.add_parser(
        "region", help="simulate a region failure, or end it"
    ).add_subparsers(required=True, metavar="cut|heal")
    cut = region.add_parser("cut", help="cut off the API, the network or, by default, both")
    cut.set_defaults(run=_region_cut)
    cut.add_argument("region", metavar="REGION")
    cut.add_argument("--api", action="store_true", help="the region's endpoints drop all packets")
    cut.add_argument("--network", action="store_true", help="the region's links drop all packets")
    cut = region.add_parser("cut-vpn", help="cut its VPN to the premises")
    cut.set_defaults(run=_region_cut_vpn)
    cut.add_argument("region", metavar="REGION")
    heal = region.add_parser("heal", help="undo that")
    heal.set_defaults(run=_region_heal)
    heal.add_argument("region", metavar="REGION")

    internet = commands.add_parser(
        "internet", help="drop packets in the internet, or end it"
    ).add_subparsers(required=True, metavar="cut|heal")
    cut = internet.add_parser("cut", help="drop all packets in the internet")
    cut.set_defaults(run=_internet_cut)
    cut.add_argument("--ping", action="store_true", help="drop only pings")
    internet.add_parser("heal", help="undo that").set_defaults(run=_internet_heal)

    volumes = commands.add_parser(
        "volume", help="let a volume of a node hang or be slow, or end that"
    ).add_subparsers(required=True, metavar="hang|slow|release")
    hang = volumes.add_parser("hang", help="let all I/O wait")
    slow = volumes.add_parser("slow", help="limit the operations per second")
    release = volumes.add_parser("release", help="undo both")
    for command, run in ((hang, _volume_hang), (slow, _volume_slow), (release, _volume_release)):
        command.set_defaults(run=run)
        command.add_argument("node", metavar="NODE")
        command.add_argument(
            "kind", nargs="?", choices=volume.KINDS, default=volume.DATA, help="default %(default)s"
        )
    for command in (hang, slow):
        command.add_argument(
            "--seconds",
            type=float,
            default=volume.FAULT_S,
            help=f"time until the fault ends, default %(default)s, at most {volume.MAX_FAULT_S}",
        )
    slow.add_argument(
        "--iops", type=int, default=100, help="operations per second, default %(default)s"
    )

    requests = add("requests", _requests, "show all requests to AWS and the metadata service")
    requests.add_argument("--json", action="store_true")
    requests.add_argument("--clear", action="store_true", help="clear the log afterwards")
    state = add("state", _state, "show routes, addresses and instances in AWS")
    state.add_argument("--json", action="store_true")

    settings = add("settings", _settings, "change settings of the simulated AWS, and show all")
    settings.add_argument("settings", nargs="*", type=_setting, metavar="NAME=VALUE")

    fault = commands.add_parser("fault", help="add, list or remove faults of AWS").add_subparsers(
        required=True, metavar="add|list|clear"
    )
    fault_add = fault.add_parser("add", help="SERVICE[:ACTION] KIND")
    fault_add.set_defaults(run=_fault_add)
    fault_add.add_argument("target", metavar="SERVICE[:ACTION]")
    fault_add.add_argument("kind", metavar="KIND")
    fault_add.add_argument("--count", type=int, help="end the fault after N requests")
    fault_add.add_argument("--node", help="only for requests of this node")
    fault_add.add_argument("--region", help="only in this region")
    fault_add.add_argument(
        "--param", type=_number_or_text, help="parameter of the kind, such as a delay"
    )
    fault_add.add_argument(
        "--match",
        action="append",
        default=[],
        type=_pair,
        metavar="PARAMETER=VALUE",
        help="only for requests with this parameter, such as RouteTableId=rtb-...",
    )
    fault_add.add_argument("--lists", action="store_true", help="only Describe calls without ids")
    fault_add.add_argument("--percent", type=int, default=100, help="only this share of requests")
    fault.add_parser("list", help="show the active faults").set_defaults(run=_fault_list)
    fault_clear = fault.add_parser("clear", help="remove one fault, or all")
    fault_clear.set_defaults(run=_fault_clear)
    fault_clear.add_argument("id", nargs="?", type=int, metavar="ID", help="number in 'fault list'")
    incident = add("incident", _incident, "add the faults of an incident that AWS has had")
    incident.add_argument("name", choices=incidents.INCIDENTS)

    event = commands.add_parser(
        "event", help="announce an event in the metadata of an instance, or withdraw it"
    ).add_subparsers(required=True, metavar="announce|withdraw")
    announce = event.add_parser("announce", help="NODE KIND")
    announce.set_defaults(run=_event_announce)
    announce.add_argument("node", metavar="NODE")
    announce.add_argument("kind", choices=EVENT_KINDS)
    announce.add_argument(
        "--in",
        dest="seconds",
        type=float,
        default=120,
        metavar="SECONDS",
        help="time until the event, default 120, as for the interruption of a Spot Instance",
    )
    withdraw = event.add_parser("withdraw", help="withdraw one event of a node, or all")
    withdraw.set_defaults(run=_event_withdraw)
    withdraw.add_argument("node", metavar="NODE")
    withdraw.add_argument("kind", nargs="?", choices=EVENT_KINDS)

    add(
        "instance",
        _instance,
        "make an instance on-demand, protected, spot, spot-fleet, spot-persistent, xen or "
        "configured for hibernation",
        "node",
        "kind",
    )

    launch = add("launch", _launch, "create an instance without a machine beside a node", "node")
    launch.add_argument("--address", help="its private address, default a free one of the subnet")
    launch.add_argument(
        "--tag", dest="tags", action="append", default=[], type=_pair, metavar="KEY=VALUE"
    )
    terminate = add("terminate", _terminate, "terminate an instance, and free its addresses")
    terminate.add_argument("which", metavar="NODE|ID")
    replace = add("replace", _replace, "boot a node on a new instance", "node")
    replace.add_argument(
        "--predecessor",
        choices=PREDECESSORS,
        default=PREDECESSORS[0],
        help="state of the old instance, default %(default)s",
    )
    replace.add_argument("--snapshot", help="boot from this snapshot instead of the node's disks")
    add("snapshot", _snapshot, "save the disks of a node, and print the snapshot's name", "node")
    add("restore", _restore, "boot a node from a snapshot, on its instance", "node", "snapshot")
    copy = add("copy", _copy, "boot a copy of a node in a VPC with the same addresses", "node")
    copy.add_argument("--snapshot", help="boot from this snapshot instead of a new one")

    internal = commands.add_parser("_power")
    internal.set_defaults(run=_power)
    internal.add_argument("how", choices=("shutdown", "off", "on", "reset", "hibernate"))
    internal.add_argument("node")
    internal.add_argument("instance", nargs="?")
    return parser


def main() -> int:
    """Run one command; the exit code is 1 when it failed."""
    arguments = _parser().parse_args()
    clean_up_on_sigterm()
    try:
        arguments.run(arguments)
    except KeyboardInterrupt:
        return 128 + signal.SIGINT
    except (LabError, ControlError) as error:
        print(f"aws-lab: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
