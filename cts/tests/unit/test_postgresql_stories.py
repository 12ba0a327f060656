# SPDX-License-Identifier: GPL-2.0-or-later
"""The drawing of the stories of `make chaos OF=postgresql`."""

import os
import subprocess
import sys
from itertools import combinations

import pytest
from chaos.postgresql_cluster import draw_names
from chaos.postgresql_story import ACTIVE, ALL_OFF, FROM_SNAPSHOT, Kind, Step, draw
from lab.state import REPOSITORY

SEEDS = range(1, 2001)


@pytest.fixture(scope="module", params=[2, 3])
def nodes(request: pytest.FixtureRequest) -> int:
    return int(request.param)


@pytest.fixture(scope="module")
def stories(nodes: int) -> list[list[Step]]:
    return [draw(seed, nodes) for seed in SEEDS]


def listed(*arguments: str, hash_seed: str) -> str:
    environment = os.environ | {"PYTHONPATH": str(REPOSITORY / "cts"), "PYTHONHASHSEED": hash_seed}
    argv = [sys.executable, "-m", "chaos.postgresql", "--list", *arguments]
    return subprocess.run(argv, env=environment, capture_output=True, text=True, check=True).stdout


def test_seed_draws_the_same_story_in_another_run() -> None:
    alone = listed("--seed=7", "--count=1", hash_seed="1")
    assert alone.startswith("2-nodes-7\n")
    assert alone in listed("--seed=5", "--count=4", hash_seed="2")


def test_stories_are_short_and_differ(stories: list[list[Step]]) -> None:
    assert all(2 <= len(story) <= 11 for story in stories)
    assert len(set(map(tuple, stories))) > 0.9 * len(stories)


def test_each_kind_and_each_node_is_drawn(stories: list[list[Step]], nodes: int) -> None:

    assert {step.kind for story in stories for step in story} == set(Kind)
    assert {step.role for story in stories for step in story} == set(range(nodes))


def test_troubles_of_different_things_come_in_any_order(stories: list[list[Step]]) -> None:
    found = {pair for story in stories for pair in combinations([s.kind for s in story], 2)}
    kinds = (Kind.PATCHING, Kind.LONG_CHECKPOINT, Kind.LAG, Kind.MOVE)
    for one, other in combinations(kinds, 2):
        assert {(one, other), (other, one)} <= found


def test_only_a_trouble_that_has_begun_ends(stories: list[list[Step]]) -> None:
    for story in stories:
        lasting = set()
        for step in story:
            if step.ends:
                assert (step.kind, step.role) in lasting
                lasting.remove((step.kind, step.role))
            else:
                lasting.add((step.kind, step.role))


def test_one_standby_at_most_goes_back_to_a_snapshot(stories: list[list[Step]]) -> None:
    for story in stories:
        roles = [step.role for step in story if step.kind in FROM_SNAPSHOT]
        assert len(roles) <= 1 and ACTIVE not in roles


def test_only_a_start_follows_once_all_nodes_are_off(stories: list[list[Step]]) -> None:
    for story in stories:
        for earlier, later in combinations(story, 2):
            assert earlier.kind not in ALL_OFF or later.kind in (*FROM_SNAPSHOT, Kind.BOOT)


def test_names_are_distinct_and_depend_on_the_seed(nodes: int) -> None:
    drawn = [draw_names(seed, nodes) for seed in range(50)]
    assert drawn[0] == draw_names(0, nodes)
    assert all(len(set(each["node_names"])) == nodes for each in drawn)
    assert len({tuple(each["node_hosts"]) for each in drawn}) > 40
    names = [each["node_names"][0] for each in drawn]
    assert any("." in name for name in names) and any(name.isupper() for name in names)
