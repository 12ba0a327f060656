# SPDX-License-Identifier: GPL-2.0-or-later
"""Build the agents for other platforms, and run the unit tests and a failover with each build.

`make check-platforms` runs this as root. Each platform has a directory in
build/platforms. Programs that need an emulator run only the unit tests.
"""

import argparse
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from functools import partial
from pathlib import Path

from harness import release
from harness.lab_names import lab_name
from harness.progress import say
from lab import history
from lab.aws.client import ControlError
from lab.state import REPOSITORY, LabError, clean_up_on_sigterm

from tools import check, demo, demo_report
from tools.platforms import arm64, conda
from tools.platforms.toolchain import PlatformError, Toolchain

OUTPUT = REPOSITORY / "build" / "platforms"
PLATFORMS = [*conda.DISTRIBUTIONS, arm64.NAME]
FENCE_AGENT = "fence_ec2_instance"
EMULATED = "cannot pass in the emulator"


def run_unit(toolchain: Toolchain, program: Path) -> tuple[check.Count, str]:
    """Run one program like check.run_unit(), but count the failures of the emulator apart."""
    count, report = check.run_unit(program, [*toolchain.emulator])
    # cmocka's exit code is the number of failed tests; any other means that the program crashed.
    if report.startswith(f"--- {program.name}, exit code {count['failed']}\n"):
        for test in check.failed_tests(report):
            if any(fnmatch(f"{program.name}/{test}", known) for known in toolchain.emulator_fails):
                count.update({"failed": -1, EMULATED: 1})
    return count, report


def unit_tests(toolchain: Toolchain, build: Path) -> str:
    """Run the C unit tests; returns their counts."""
    sources = [*REPOSITORY.glob("common/*/tests/test_*.c")]
    sources += REPOSITORY.glob("agents/*/tests/test_*.c")
    programs = sorted(build / "tests" / source.stem for source in sources)
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        results = list(pool.map(partial(run_unit, toolchain), programs))
    total = sum((count for count, _ in results), check.Count())
    kinds = ["passed", "failed", "skipped", *([EMULATED] if toolchain.emulator else [])]
    counts = ", ".join(f"{total[kind]} {kind}" for kind in kinds)
    if total["failed"] or not total["passed"]:
        reports = [report for count, report in results if count["failed"]]
        raise PlatformError("\n".join([f"unit tests: {counts}", *reports]))
    return f"{counts}, in {len(programs)} programs"


def failover(build: Path) -> list[demo_report.Step]:
    """Run the demo with the agents of a build: a planned move, then a node is killed and fenced."""
    with demo.new_cluster(lab_name("platform"), build / "agents", build) as lab:
        steps = demo.run(lab, build / "client.jsonl")
        killed = steps[-1]
        built = build / "fence" / FENCE_AGENT
        lab.exec(killed.new_node, "cmp", f"/usr/sbin/{FENCE_AGENT}", str(built))
        stopped = [event.node for event in history.stops(lab)]
        if stopped != [killed.victim]:
            raise PlatformError(f"{killed.victim} was killed, but EC2 has stopped {stopped}")
    return steps


def check_platform(name: str, with_lab: bool, report: list[str]) -> None:
    """Check one platform, and add a line to the report after each step."""
    directory = OUTPUT / name
    build = directory / "build"
    say(f"{name}: installing compiler and libraries")
    if name == arm64.NAME:
        toolchain = arm64.install(directory)
    else:
        toolchain = conda.install(conda.DISTRIBUTIONS[name], directory)
    report.append(", ".join(map(" ".join, toolchain.versions().items())))
    say(f"{name}: building")
    toolchain.make(build, "all", "tests")
    for program in release.agents(build).values():
        toolchain.require_own_libraries(program)
    report.append("built without warnings")
    say(f"{name}: unit tests")
    report.append(f"unit tests: {unit_tests(toolchain, build)}")
    if with_lab and not toolchain.emulator:
        say(f"{name}: failover")
        report += [f"{step.title.lower()}: {step.summary}" for step in failover(build)]


def main() -> int:
    """Check the platforms that the command line names; returns 0 if all have passed."""
    parser = argparse.ArgumentParser(prog="platforms", description=__doc__.split("\n", 1)[0])
    add = parser.add_argument
    add("--no-lab", action="store_true", help="stop after the unit tests; needs no root")
    add("platforms", nargs="*", metavar="PLATFORM", help=", ".join(PLATFORMS))
    arguments = parser.parse_args()
    names = arguments.platforms or list(conda.DISTRIBUTIONS)
    for name in names:
        if name not in PLATFORMS:
            parser.error(f'"{name}": no such platform, only {", ".join(PLATFORMS)}')
    if not arguments.no_lab and names != [arm64.NAME] and os.geteuid() != 0:
        parser.error("the lab needs root; with --no-lab the unit tests are the last step")
    clean_up_on_sigterm()
    reports: dict[str, list[str]] = {name: [] for name in names}
    failed = 0
    for name, report in reports.items():
        try:
            check_platform(name, not arguments.no_lab, report)
        except (PlatformError, LabError, ControlError) as error:
            say(f"{name}: FAILED: {error}")
            report.append(f"FAILED: {str(error).splitlines()[0].rstrip(':')}")
            failed += 1
    for name, report in reports.items():
        print("\n    ".join([f"\n{name}", *report]))
    print(f"\nplatforms: {len(reports) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
