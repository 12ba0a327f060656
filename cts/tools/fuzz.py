# SPDX-License-Identifier: GPL-2.0-or-later
"""Run the libFuzzer targets with their committed corpora, two for each processor at the same time.

New inputs and findings are written to a directory below build/. The last lines are the findings
with their inputs and `fuzz: N targets, N findings`; the exit code is 1 if there are any. With
--coverage the program prints instead which lines of the parsers the inputs reach.
"""

import argparse
import base64
import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from lab.state import REPOSITORY

OUTPUT = REPOSITORY / "build/fuzz"
LEARNED = OUTPUT / "corpus"
FINDINGS = OUTPUT / "findings"
PROGRAMS = OUTPUT / "tests"

MAX_LEN = 4096
RSS_LIMIT_MB = 1024
INPUT_TIMEOUT_S = 120  # longer than a busy machine may pause
AT_ONCE = 2 * (os.cpu_count() or 1)

# Modules that parse external data.
PARSERS = (
    *("address", "anonymize", "call", "control", "credential_providers", "credentials"),
    *("deferred_store", "errors", "state", "text"),
    *("dns_name", "ec2", "ec2_addresses", "ec2_transit_gateways", "elbv2", "endpoint", "error"),
    *("fields", "hosted_zone", "http", "http_probe", "http_retry", "imds", "instance", "json"),
    *("netif", "netlink", "param", "parse", "profile", "region_cache", "resolver"),
    *("return_path", "route53", "route53_rate", "known_routes", "sigv4", "sts", "xml"),
    "connections",
)


@dataclass
class Outcome:
    """The result of one target."""

    target: str
    executions: int
    per_second: int
    finding: Path | None
    output: str
    is_finding: bool  # the target ended with an error


def targets() -> list[str]:
    return sorted(source.stem.removeprefix("fuzz_") for source in _beside_modules("fuzz_*.c"))


def _beside_modules(pattern: str) -> Iterator[Path]:
    """Yield matching paths in the folders of tests, which lie beside the modules."""
    for top in ("common", "agents"):
        yield from (REPOSITORY / top).glob(f"*/tests/{pattern}")


def corpora() -> dict[str, Path]:
    """Return the committed inputs by the name of their target."""
    return {path.name: path for path in _beside_modules("corpus/*")}


def _max_len(corpus: Path) -> int:
    """Return the maximum length: twice the size of the largest committed input."""
    return max([MAX_LEN, *(2 * path.stat().st_size for path in corpus.iterdir())])


def run(programs: Path, target: str, directories: list[Path], *limits: str) -> Outcome:
    """Run a target with directories of inputs; new inputs are written to the first."""
    FINDINGS.mkdir(parents=True, exist_ok=True)
    prefix = FINDINGS / f"{target}-"
    before = set(FINDINGS.iterdir())
    command = [
        str(programs / f"fuzz_{target}"),
        f"-artifact_prefix={prefix}",
        f"-max_len={_max_len(corpora()[target])}",
        f"-rss_limit_mb={RSS_LIMIT_MB}",
        f"-timeout={INPUT_TIMEOUT_S}",
        "-print_final_stats=1",
        *limits,
        *map(str, directories),
    ]
    done = subprocess.run(
        command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace", check=False
    )
    stats = dict(re.findall(r"^stat::(\w+): +(\d+)$", done.stdout, re.MULTILINE))
    new = sorted(
        path for path in set(FINDINGS.iterdir()) - before if path.name.startswith(f"{target}-")
    )
    return Outcome(
        target=target,
        executions=int(stats.get("number_of_executed_units", 0)),
        per_second=int(stats.get("average_exec_per_sec", 0)),
        finding=new[0] if new else None,
        output=done.stdout,
        is_finding=done.returncode != 0,
    )


def replay(target: str, programs: Path = PROGRAMS) -> Outcome:
    """Run a target with its committed corpus only."""
    return run(programs, target, [corpora()[target]], "-runs=0")


def fuzz(target: str, seconds: int, programs: Path = PROGRAMS) -> Outcome:
    learned = LEARNED / target
    learned.mkdir(parents=True, exist_ok=True)
    return run(programs, target, [learned, corpora()[target]], f"-max_total_time={seconds}")


def tell(outcome: Outcome, programs: Path = PROGRAMS) -> str:
    """Describe a result, and for a finding how to reproduce it."""
    if not outcome.is_finding:
        return (
            f"{outcome.target}: {outcome.executions} executions, {outcome.per_second}/s, "
            f"{len(list((corpora()[outcome.target]).iterdir()))} inputs committed"
        )
    program = programs / f"fuzz_{outcome.target}"
    end = "\n".join(outcome.output.splitlines()[-60:])
    if outcome.finding is None:
        again = f"{program} {corpora()[outcome.target]} -runs=0"
    else:
        encoded = base64.b64encode(outcome.finding.read_bytes()).decode()
        again = f"{program} {outcome.finding}\nthat input in base64: {encoded}"
    return f"{end}\n{outcome.target}: FINDING; to reproduce it: {again}"


def fuzz_all(programs: Path, names: list[str], seconds: int) -> int:
    """Fuzz the targets; returns the number of findings."""
    findings = []
    with ThreadPoolExecutor(AT_ONCE) as pool:
        for outcome in pool.map(lambda name: fuzz(name, seconds, programs), names):
            if outcome.is_finding:
                findings.append(tell(outcome, programs))
            else:
                print(tell(outcome, programs), flush=True)
    for finding in findings:  # printed last, so that a truncated log still has them
        print(finding)
    print(f"fuzz: {len(names)} targets, {len(findings)} findings")
    return len(findings)


def cover(programs: Path, names: list[str]) -> int:
    """Print how many lines of each parser the inputs reach; returns 1 if a target fails."""
    profiles = []
    for name in names:
        profile = programs / f"{name}.profraw"
        directories = [path for path in (corpora()[name], LEARNED / name) if path.is_dir()]
        os.environ["LLVM_PROFILE_FILE"] = str(profile)
        outcome = run(programs, name, directories, "-runs=0")
        if outcome.is_finding:
            print(tell(outcome, programs))
            return 1
        profiles.append(profile)
    merged = programs / "all.profdata"
    subprocess.run(["llvm-profdata-19", "merge", "-o", merged, *profiles], check=True)
    objects = [str(programs / f"fuzz_{name}") for name in names]
    command = ["llvm-cov-19", "export", "-summary-only", f"-instr-profile={merged}", objects[0]]
    for other in objects[1:]:
        command += ["-object", other]
    exported = subprocess.run(command, check=True, capture_output=True, text=True, cwd=REPOSITORY)
    (data,) = json.loads(exported.stdout)["data"]
    lines = {
        Path(file["filename"]).stem: file["summary"]["lines"]
        for file in data["files"]
        if file["filename"].endswith(".c") and "/tests/" not in file["filename"]
    }
    total = covered = 0
    for parser in PARSERS:
        count = lines.get(parser)
        if count is not None:
            total += count["count"]
            covered += count["covered"]
            print(
                f"{parser + '.c':14} {count['covered']:5} of {count['count']:5} lines "
                f"{count['percent']:5.1f} %"
            )
    print(f"{'all':14} {covered:5} of {total:5} lines {100 * covered / total:5.1f} %")
    return 0


def main() -> int:
    """Run the command."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--programs", type=Path, default=PROGRAMS, help="directory of the targets")
    parser.add_argument("--seconds", type=int, default=30, help="duration for each target")
    parser.add_argument("--coverage", action="store_true", help="show the covered lines")
    parser.add_argument("targets", nargs="*", help="names of targets; default: all")
    arguments = parser.parse_args()
    names = arguments.targets or targets()
    programs = arguments.programs.resolve()
    if arguments.coverage:
        return cover(programs, names)
    return 1 if fuzz_all(programs, names, arguments.seconds) else 0


if __name__ == "__main__":
    sys.exit(main())
