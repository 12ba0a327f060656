# SPDX-License-Identifier: GPL-2.0-or-later
"""A story ends well with the agents of this build, and finds a fault of a release."""

from pathlib import Path

import pytest
from chaos.stories.play import play
from chaos.stories.plot import Setting, Step, Story
from harness import audit, release
from harness.agent_runner import BUILD
from harness.lab_names import lab_name

pytestmark = pytest.mark.long

SETTING = Setting(
    regions=1,
    nodes=("ip-10-0-2-77", "ip-10-0-4-201"),
    hosts=(77, 201),
    address="172.20.3.4",
    resources={role: f"billing-{role}" for role in ("group", "vip", "service", "fence")},
    names="map",
    skip_race_check=False,
    one_device=False,
    delay="node",
)
ADDRESS_REUSED = {"address": "reused", "errors": None, "from_snapshot": True, "renamed": True}
STORY = Story(SETTING, (Step("terminate", SETTING.nodes[1], ADDRESS_REUSED),))


def violations(agents: Path) -> list[str]:
    name = lab_name("story")
    return play(STORY, name, agents, BUILD / "check" / name, print)


def test_operator_is_asked_when_a_stranger_has_the_address(agents: Path) -> None:
    assert violations(agents) == []


@pytest.mark.breaks(audit.OWN_INSTANCES)
def test_story_finds_that_a_release_stops_the_stranger() -> None:
    found = violations(release.build(release.THIRD) / "build" / "agents")
    assert any(text.startswith(f"{audit.OWN_INSTANCES}: StopInstances") for text in found), found
