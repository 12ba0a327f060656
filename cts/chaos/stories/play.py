# SPDX-License-Identifier: GPL-2.0-or-later
"""Plays a story in a lab of its own, and ends it with the audit."""

import time
from collections.abc import Callable
from pathlib import Path

from lab.handle import Lab

from chaos.stories import configuration
from chaos.stories.accidents import Accidents
from chaos.stories.chores import Chores
from chaos.stories.plot import ACCIDENTS, Step, Story
from chaos.stories.site import Site, Violation


def play(
    story: Story, name: str, agents: Path, logs: Path, say: Callable[[str], None]
) -> list[str]:
    """Return the violations of a story. It ends at the first step that has one."""
    setting = story.setting
    with Lab.running(
        name,
        scenario=configuration.scenario(setting),
        node_names=setting.nodes,
        node_hosts=setting.hosts,
        agents=agents,
        with_cluster=False,
        with_copies=any(step.kind == "try_backup" for step in story.steps),
    ) as lab:
        site = Site(lab, setting)
        found = []
        try:
            site.start()
            for step in story.steps:
                say(str(step))
                lab.files.event("story", step=str(step))
                _take(site, step)
                if site.audit.violations():
                    break
        except Violation as violation:
            found.append(str(violation))
        finally:
            lab.collect(logs)
        return list(dict.fromkeys(found + site.audit.violations()))


def _take(site: Site, step: Step) -> None:
    is_accident, began = step.kind in ACCIDENTS, time.monotonic()
    actor = Accidents(site) if is_accident else Chores(site)
    getattr(actor, step.kind)(step.node, **step.arguments)
    if is_accident:
        began = time.monotonic()
    site.wait_whole()
    if stopped := site.stopped(began):
        raise Violation(f"fencing: {stopped.pop()} was stopped without a cause")
