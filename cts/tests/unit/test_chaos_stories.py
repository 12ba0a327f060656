# SPDX-License-Identifier: GPL-2.0-or-later
"""The stories that seeds give."""

import inspect
import ipaddress
import itertools

import pytest
from chaos.stories import configuration, plot
from chaos.stories.accidents import Accidents
from chaos.stories.chores import Chores

STORIES = [plot.draw(seed, number) for seed in range(100) for number in range(1, 51)]


def test_seed_and_number_decide_the_story() -> None:
    assert plot.draw(0, 1) == STORIES[0]
    assert len({str(story) for story in STORIES}) == len(STORIES)


@pytest.mark.parametrize(("kinds", "actor"), [(plot.CHORES, Chores), (plot.ACCIDENTS, Accidents)])
def test_each_step_has_a_method_with_its_arguments(kinds: dict, actor: type) -> None:
    methods = {
        name: set(list(inspect.signature(method).parameters)[2:])
        for name, method in vars(actor).items()
        if not name.startswith("_")
    }
    assert methods == {kind: set(choices) for kind, (_weight, choices) in kinds.items()}


def test_each_accident_follows_each_chore() -> None:
    pairs = {(a.kind, b.kind) for story in STORIES for a, b in itertools.pairwise(story.steps)}
    assert pairs >= set(itertools.product(plot.CHORES, plot.ACCIDENTS))


def test_all_devices_occur_in_one_region_and_in_two() -> None:
    settings = [story.setting for story in STORIES]
    found = {(each.regions, each.names, each.skip_race_check) for each in settings}
    assert found == set(itertools.product((1, 2), ("nothing", "map", "tag"), (True, False)))


def test_address_of_the_service_is_routed_and_outside_the_vpcs() -> None:
    for story in STORIES[:200]:
        address = story.setting.address
        for region in configuration.scenario(story.setting)["regions"].values():
            vpc = region["vpcs"]["main"]
            assert ipaddress.ip_address(address) not in ipaddress.ip_network(vpc["cidr"])
            assert f"{address}/32" in vpc["route_tables"]["private-a"]["routes"]
