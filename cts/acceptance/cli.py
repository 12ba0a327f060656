# SPDX-License-Identifier: GPL-2.0-or-later
"""The command ocf-aws-acceptance."""

from __future__ import annotations

import argparse
import os
import re
import shlex
import shutil
import signal
import sys
from dataclasses import replace
from pathlib import Path

from acceptance import cases, checks, language, measurements, report, services
from acceptance.cases import Case
from acceptance.cluster import Cluster, Node, at_once
from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.player import Player
from acceptance.remote import recovery
from acceptance.remote.commands import Failed
from acceptance.results import Run, Verdict
from acceptance.screen import Screen
from acceptance.services import Hints, Service

PROGRAM = "ocf-aws-acceptance"
PASSED, FAILED, USAGE, INTERRUPTED = 0, 1, 2, 130


def _number(text: str, least: int, most: int) -> int:
    if not (text.isascii() and text.isdigit() and least <= int(text) <= most):
        raise argparse.ArgumentTypeError(f"'{text}' is not a number from {least} to {most}")
    return int(text)


def _port(text: str) -> int:
    return _number(text, 1, 65535)


def _place(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    if not host or "/" in text:
        raise argparse.ArgumentTypeError(f"'{text}' is not HOST:PORT")
    return host.strip("[]"), _port(port)


def _role(text: str) -> str:
    if not re.fullmatch(r"arn:[a-z-]+:iam::\d{12}:role/\S+", text):
        raise argparse.ArgumentTypeError(f"'{text}' is not arn:aws:iam::ACCOUNT:role/NAME")
    return text


def _ssh(text: str) -> list[str]:
    words = [os.path.expanduser(word) for word in shlex.split(text)]
    if not words or not shutil.which(words[0]):
        raise argparse.ArgumentTypeError(f"'{text}' does not begin with an installed program")
    return words


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog=PROGRAM,
        description="Check a Pacemaker cluster with the agents of ocf-aws over ssh, and write a "
        "report. With --disrupt, also break it case by case and time each failover.",
        epilog="Exit code: 0 nothing has failed, 1 something has, 2 wrong usage, 130 interrupted.",
        allow_abbrev=False,
    )
    add = parser.add_argument
    add("hosts", nargs="+", metavar="NODE", help="each node, as ssh knows it: root, or with sudo")
    add("--client", metavar="HOST", help="a machine from which the service is asked")
    add("--ssh", type=_ssh, default="ssh", metavar="COMMAND", help="such as 'ssh -F FILE'")
    add("--disrupt", action="store_true", help="show a plan, ask, and interrupt the service")
    add("--yes", action="store_true", help="do not ask")
    add(
        "--case",
        action="append",
        choices=cases.NAMES,
        metavar="CASE",
        help="only this case; may be repeated: " + ", ".join(cases.NAMES),
    )
    add("--resource", metavar="ID", help="only the service of this resource or group")
    add("--port", type=_port, help="the TCP port of the service on its node")
    add("--connect", type=_place, metavar="HOST:PORT", help="where the client asks")
    add("--request", metavar="COMMAND", help="how the client asks; exit code 0 is an answer")
    add(
        "--interval",
        type=lambda text: _number(text, 1, 10),
        metavar="SECONDS",
        help="between two requests, for a service that cannot take several a second",
    )
    add("--rejoin", metavar="COMMAND", help="repairs a node on which a start has failed")
    add(
        "--other-region", metavar="NODE", help="a node of the other region's cluster, for the drill"
    )
    add("--fis-role", type=_role, metavar="ARN", help="let AWS FIS make faults with this role")
    add(
        "--timeout",
        type=lambda text: _number(text, 30, 7200),
        default=600,
        metavar="SECONDS",
        help="for each failover and each recovery (600)",
    )
    add("--language", choices=language.LANGUAGES, help="default: that of the locale")
    add("--output", type=Path, default=Path(), metavar="DIRECTORY", help="for the report (.)")
    return parser


def _options(arguments: list[str]) -> argparse.Namespace:
    parser = _parser()
    options = parser.parse_args(arguments)
    if options.disrupt and not options.client:
        parser.error("--disrupt needs --client HOST, a machine from which the service is asked")
    for name in ("yes", "case", "interval", "rejoin", "fis_role", "other_region"):
        if getattr(options, name) and not options.disrupt:
            parser.error(f"--{name.replace('_', '-')} needs --disrupt")
    if options.other_region in options.hosts:
        parser.error(f"--other-region {options.other_region} is a node of this cluster")
    if options.client in options.hosts:
        parser.error(f"--client {options.client} is a node; name a machine outside the cluster")
    if not (options.output.is_dir() and os.access(options.output, os.W_OK)):
        parser.error(f"--output {options.output} is not a directory in which you can write")
    return options


def _describe(one: Node) -> dict[str, str]:
    return {
        tr("node"): one.name,
        tr("instance"): f"{one.instance} {one.identity['instanceType']}",
        tr("Availability Zone"): one.identity["availabilityZone"],
        tr("system"): f"{one.facts['system']} {one.facts['kernel']}",
        "Pacemaker": one.facts["pacemaker"],
        "ocf-aws": one.facts["agents"],
    }


def _plan(
    cluster: Cluster,
    found: list[Service],
    options: argparse.Namespace,
    run: Run,
    remote: Machine | None = None,
) -> list[tuple[Service, Case]]:
    if len(cluster.nodes) < 2:
        raise Failed(tr("a failover needs two nodes"))
    plan = [
        (service, case)
        for service in found
        for case in cases.plan(cluster, service, options.fis_role, remote)
    ]
    if options.case:
        names = dict.fromkeys(case.name for _service, case in plan)
        run.left_out = [name for name in names if name not in options.case]
        plan = [(service, case) for service, case in plan if case.name in options.case]
        absent = [name for name in dict.fromkeys(options.case) if name not in names]
        plan += [(service, cases.inapplicable(name)) for service in found[:1] for name in absent]
    # The times of EC2 are the same for all services.
    first = next((service for service in found if service.target), found and found[0])
    plan = [
        (service, case) for service, case in plan if case.name != "stop-times" or service is first
    ]
    # Without a client's answers, no case can be judged.
    plan = [
        (service, case if service.target else replace(case, obstacle=service.silence))
        for service, case in plan
    ]
    if all(case.obstacle for _service, case in plan):
        reasons = [case.obstacle for _service, case in plan]
        raise Failed("; ".join([tr("no case applies to this cluster"), *dict.fromkeys(reasons)]))
    return plan


def _confirm(plan: list[tuple[Service, Case]], run: Run, screen: Screen, ask: bool) -> None:
    screen.say("\n" + tr("Plan:"))
    for number, (service, case) in enumerate(plan, 1):
        obstacle = f" - {Verdict.SKIPPED.word}: {case.obstacle}" if case.obstacle else ""
        screen.say(f"{number:3}. {service.name}: {case.title}{obstacle}")
    screen.say(
        tr(
            "All services of the cluster {name} will be interrupted, and nodes will lose their power. "
            "Have a backup.",
            name=run.cluster,
        )
    )
    if ask:
        screen.say(tr("Type yes to go on:"))
        if sys.stdin.readline().strip() != "yes":
            raise Failed(tr("the plan was not confirmed"))


def _test(
    options: argparse.Namespace, nodes: list[Machine], asker: Machine | None, run: Run
) -> None:
    screen = Screen()
    if options.disrupt:
        at_once(lambda machine: machine.call(recovery.lock), nodes)
    cluster = Cluster(nodes, options.rejoin, options.timeout)
    run.cluster = cluster.configuration.property("cluster-name")
    run.nodes = [_describe(one) for one in cluster.nodes.values()]
    hints = Hints(options.resource, options.port, options.connect, options.request)
    found = services.find(cluster, asker, hints)
    for result in checks.run(cluster, found, has_client=asker is not None):
        run.checks.append(result)
        screen.result(result)
    run.measurements += measurements.read(cluster)
    if not options.disrupt or asker is None:
        return
    if run.verdict == Verdict.FAILED:
        raise Failed(tr("a check has failed; correct that before the cluster is disrupted"))
    remote = options.other_region and Machine(options.other_region, options.ssh, as_root=True)
    try:
        plan = _plan(cluster, found, options, run, remote)
        _confirm(plan, run, screen, ask=not options.yes)
        Player(cluster, asker, run, screen, options.interval).play_all(plan)
    finally:
        if remote:
            remote.close()


def _write(run: Run, directory: Path) -> None:
    name = run.began.strftime("acceptance-%Y%m%d-%H%M%S")
    text, page = directory / f"{name}.txt", directory / f"{name}.html"
    text.write_text(report.text(run), encoding="utf-8")
    page.write_text(report.page(run), encoding="utf-8")
    Screen().say(f"\n{run.conclusion}: {page} {text}")


def main(arguments: list[str]) -> int:
    options = _options(arguments)
    locale = os.environ.get("LC_ALL") or os.environ.get("LC_MESSAGES") or os.environ.get("LANG", "")
    language.choose(options.language or ("ja" if locale.startswith("ja") else "en"))
    for name in ("SIGINT", "SIGTERM", "SIGHUP"):
        signal.signal(getattr(signal, name), signal.default_int_handler)
    nodes = [Machine(host, options.ssh, as_root=True) for host in options.hosts]
    asker = Machine(options.client, options.ssh, as_root=False) if options.client else None
    # These commands may contain passwords.
    shown = re.sub(r"(--request|--rejoin|--ssh)([=\0])[^\0]*", r"\1\2...", "\0".join(arguments))
    run = Run(shlex.join([PROGRAM, *shown.split("\0")]))
    code = FAILED
    try:
        _test(options, nodes, asker, run)
        code = FAILED if run.verdict == Verdict.FAILED else PASSED
    except services.UnknownService as error:
        code, run.aborted = USAGE, str(error)
    except Failed as error:
        run.aborted = str(error)
    except KeyboardInterrupt:
        code, run.aborted = INTERRUPTED, tr("interrupted")
    finally:
        for machine in filter(None, [*nodes, asker]):
            machine.close()
    if run.checks:
        _write(run, options.output)
    if run.aborted:
        print(f"{PROGRAM}: {run.aborted}", file=sys.stderr)
    return code
