# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures when clients that keep their connections learn of a failover."""

from __future__ import annotations

import contextlib
import time

from acceptance.connection import Machine
from acceptance.language import tr
from acceptance.remote import held
from acceptance.results import Result, Verdict
from acceptance.services import ADDRESS_AGENTS
from acceptance.trial import MARGIN_S, STEADY_S, Broken, Trial

_RESETTING_AGENTS = (*ADDRESS_AGENTS, "elastic-ip")


def hold(trial: Trial) -> bool:
    """Open the connections, and let a monitor see them. Returns False if that does not apply."""
    target = trial.service.target or {}
    resetting = [one for one in trial.service.resources if one.agent in _RESETTING_AGENTS]
    if "host" not in target or not resetting:
        return False
    trial.asker.call(held.connect, target["host"], target["port"])
    time.sleep(max(one.interval_s for one in resetting) + STEADY_S)
    trial.begin()
    return True


def send_when_lost(trial: Trial) -> None:
    def is_lost() -> bool:
        return not all(one.answered for one in trial.record.answers_between(trial.began))

    trial.wait(is_lost, tr("the service to stop answering"))
    trial.asker.call(held.send)


def _ends(asker: Machine) -> dict[str, float | None]:
    return {kind: at and at - asker.offset_s for kind, at in asker.call(held.ends).items()}


def measure(trial: Trial) -> None:
    """Add a note for each connection. Call this when new connections are served."""
    with contextlib.suppress(Broken):
        trial.wait(
            lambda: all(_ends(trial.asker).values()), tr("open connections to end"), MARGIN_S
        )
    lost, _served = trial.record.longest_silence(trial.began, time.monotonic()) or (trial.began, 0)
    for kind, ended in _ends(trial.asker).items():
        judge(trial.result, kind, ended, lost, trial.fenced)
    trial.asker.call(held.close)


def judge(result: Result, kind: str, ended: float | None, lost: float, fenced: float) -> None:
    """The server can close a connection until `lost`, and the new node from `fenced` on. Both times
    are inexact, so the nearer one counts.
    """
    who = tr("a client that waits") if kind == "waits" else tr("a client that sends")
    if ended is None:
        result.note(
            tr(
                "{who} still hangs; check reset_connections, security groups and firewalls", who=who
            ),
            Verdict.WARNING,
        )
    elif ended < (lost + fenced) / 2:
        result.note(tr("{who} was not measured: the server had closed its connection", who=who))
    else:
        result.note(
            tr("{who} learned of the loss after {seconds:.1f} s", who=who, seconds=ended - lost)
        )
