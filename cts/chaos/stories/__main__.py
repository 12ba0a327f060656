# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays the stories of a seed: `python -m chaos.stories [--minutes M] [--seed N] [--story N ...]`.

The exit code is 0 only if all stories were played without a violation.
"""

import argparse
import itertools
import subprocess
import sys
import time
from collections.abc import Iterator

from harness.progress import say
from lab.aws.client import ControlError
from lab.state import LabError, clean_up_on_sigterm

from chaos import options as common
from chaos.stories import plot
from chaos.stories.play import play

MINUTES = 10.0
# The usual duration of a story. None begins when less time is left.
STORY_S = 180


def parse() -> argparse.Namespace:
    """Parse the command line."""
    parser = argparse.ArgumentParser(prog="chaos.stories", description=__doc__.split("\n", 1)[0])
    add = parser.add_argument
    add("--minutes", type=float, default=MINUTES, help="duration of all stories (%(default)s)")
    add("--story", type=int, nargs="+", metavar="NUMBER", help="play these stories of the seed")
    return common.parse(parser)


def numbers(minutes: float) -> Iterator[int]:
    """Count from 1 for as long as another story fits."""
    last = time.monotonic() + minutes * 60 - STORY_S
    yield 1
    yield from itertools.takewhile(lambda _number: time.monotonic() < last, itertools.count(2))


def run(options: argparse.Namespace, number: int) -> list[str]:
    """Play a story; returns what was wrong."""
    story = plot.draw(options.seed, number)
    directory = options.output / f"{options.seed}-story-{number}"

    def tell(text: str) -> None:
        say(f"story {number}: {text}")

    tell(str(story).split("\n", 1)[0])
    try:
        found = play(story, f"{options.lab}s{number}", options.agents, directory, tell)
    except (LabError, ControlError, subprocess.TimeoutExpired) as error:
        found = [f"not played to its end: {error}"]
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "story.txt").write_text("\n".join([str(story), *found, ""]))
    for text in found:
        tell(f"VIOLATION {text}")
    tell(f"the logs are in {directory}" if found else "no violation")
    return found


def main() -> int:
    """Play the stories; returns 0 without violations."""
    options = parse()
    clean_up_on_sigterm()
    say(f"stories of seed {options.seed}")
    try:
        results = {n: run(options, n) for n in options.story or numbers(options.minutes)}
    except KeyboardInterrupt:
        say("interrupted; the lab was removed")
        return 130
    wrong = " ".join(str(number) for number, found in results.items() if found)
    again = f'; repeat with: make stories SEED={options.seed} STORY="{wrong}"' if wrong else ""
    print(f"stories: {len(results)} played, {sum(map(len, results.values()))} violations{again}")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main())
