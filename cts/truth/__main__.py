# SPDX-License-Identifier: GPL-2.0-or-later
"""`make truth`: tests `ocf-aws check` against what clients experience."""

import argparse
import dataclasses
import sys
from collections.abc import Iterator

from harness import suite
from harness.progress import say
from harness.suite import Case, Result

from truth import report
from truth.draws import draw
from truth.fault import Fault
from truth.play import Player
from truth.services import SERVICES
from truth.site import formed

DRAWS = 60


class Truth(suite.Suite[Fault]):
    """Each draw applies a fault to a healthy cluster, runs check, asks as the clients, follows the
    remedies, kills the active node, and asks again.
    """

    name = target = "truth"
    labs, counted = 4, f"of draws ({DRAWS}, or one for each --fault)"

    @staticmethod
    def add_options(parser: argparse.ArgumentParser) -> None:
        add = parser.add_argument
        add("--fault", nargs="+", default=[], help="names, or patterns such as aws-*")
        add("--kind", nargs="+", choices=SERVICES, default=list(SERVICES))

    def draw(self) -> list[Case[Fault]]:
        options = self.options
        count = options.count or (None if options.fault else DRAWS)
        draws = draw(options.seed, count, options.fault, options.kind)
        return [Case(str(one), one.kind, one.fault) for one in draws]

    def play(self, name: str, first: Case[Fault], cases: Iterator[Case[Fault]]) -> Iterator[Result]:
        with formed(name, self.directory / name) as site:
            player = Player(site, SERVICES[first.kind])
            for case in cases:
                site.log = self.logs(case)
                site.note(f"the logs of the nodes are in {name}")
                scene = player.scene()
                cell = player.play(scene, case.plan)
                try:
                    player.recover(scene)
                except suite.ERRORS as error:
                    site.note(str(error))
                    say(f"{case.name}: its lab is given up: {error}")
                    yield report.result(cell)
                    return
                lost_rows = cell.lost_rows | site.lost_rows()
                yield report.result(dataclasses.replace(cell, lost_rows=lost_rows))

    def report(self, played: list[tuple[Case[Fault], Result]]) -> Result:
        return Result(report.table([(case.name, result) for case, result in played]))


if __name__ == "__main__":
    sys.exit(suite.main(Truth))
