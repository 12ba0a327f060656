# SPDX-License-Identifier: GPL-2.0-or-later
"""A sample of `make chaos OF=postgresql`: one story on two nodes with drawn names."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from chaos import postgresql_cluster
from chaos.postgresql import play
from chaos.postgresql_cluster import Product, draw_names
from chaos.postgresql_story import Kind, Step
from harness.lab_names import lab_name
from harness.replicated_postgresql import Writer, sql, wait_healthy, writing
from harness.volumes import needs_volumes
from lab.handle import Lab

pytestmark = [pytest.mark.long, needs_volumes]


@pytest.fixture(scope="module")
def written(agents: Path) -> Iterator[tuple[Lab, Writer]]:
    product = Product.of(agents)
    with postgresql_cluster.running(lab_name("pgstory"), 2, product, **draw_names(1, 2)) as lab:
        postgresql_cluster.set_up(lab, product)
        with writing(lab, lab.files.dir / "writer.jsonl") as writer:
            yield lab, writer


def test_story_with_a_failover_ends_without_a_violation(written: tuple[Lab, Writer]) -> None:
    lab, writer = written
    before = wait_healthy(lab)
    steps = [Step(Kind.REPLICATION_CUT, role=1, pause_s=2), Step(Kind.POWER_LOSS)]
    outcome = play(lab, writer, steps, print)
    assert (outcome.violations, outcome.figures["failed_steps"]) == ([], 0)
    assert wait_healthy(lab) != before


def test_missing_row_is_a_violation(written: tuple[Lab, Writer]) -> None:
    lab, writer = written
    active = wait_healthy(lab)
    writer.wait_served_by(active)
    number = writer.commits(0)[-1].number
    sql(lab, active, f"DELETE FROM written WHERE number = {number}")
    (violation,) = play(lab, writer, [], print).violations
    assert violation.endswith(f"acknowledged rows are missing: {number}")
