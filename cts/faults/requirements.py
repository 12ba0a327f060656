# SPDX-License-Identifier: GPL-2.0-or-later
"""The required result of each cell of the fault matrix: agents x actions x faults.

The requirement behind it: an outage of AWS's API, of instance metadata or of credentials never
stops, moves or fences a healthy service, and no write is repeated after AWS has executed it.
"""

from dataclasses import dataclass, field

from harness.ocf import DEGRADED, NOT_RUNNING, OK

from faults.agents import (
    ACTIONS,
    ACTIVE,
    DEEP,
    MONITOR,
    PROBE,
    PROBE_STANDBY,
    RELOAD,
    REPAIR,
    REPAIRS,
    START,
    STOP,
    VALIDATE,
    Agent,
)
from faults.losses import Loss
from faults.rows import CREDENTIALS, NOTHING, SESSION, Row

# The beginnings of exit reasons.
SERVED, UNKNOWN = "clients are served", "unknown if clients served"
LOST, SOME_LOST = "clients not served", "some clients not served"
NOT_HERE = "clients not served by this node"


@dataclass(frozen=True)
class Required:
    """The required result of an agent in a cell."""

    code: int
    # The problem and the remedy, in the exit reason or warning.
    says: tuple[str, ...]
    traces: tuple[str, ...]
    # Requests that the metadata service must have received.
    asks: tuple[str, ...]
    unreachable: bool
    # Connections must have been refused; the request log does not contain these.
    refused: bool
    warns: bool
    # The number of executed write calls, and the nodes that have the resource afterwards.
    writes: int
    owners: frozenset[str | None]
    # The maximum number of equal requests.
    max_calls: int
    # Exit code of a probe after a stop.
    stopped: int = field(default=NOT_RUNNING, kw_only=True)
    # A text that must be in Pacemaker's log.
    logs: str = field(default="", kw_only=True)
    # The exit reason must begin with one of these; empty if the matrix cannot tell.
    heads: tuple[str, ...] = field(default=(), kw_only=True)
    # The exact calls to the service if nothing is wrong.
    calls: tuple[str, ...] | None


def _why_not_applicable(agent: Agent, row: Row, action: str) -> str | None:
    """Return why a combination is not applicable."""
    if row.remote and not agent.remote_calls:
        return "the agent only works in its own region"
    if agent.service not in row.only:
        return f"{agent.service} does not have this fault"
    if action == DEEP and agent.depth is None:
        return "its monitor of depth 0 already calls AWS"
    if action == REPAIR and agent.drift is None:
        return "the agent has no part that can drift"
    if action in row.never:
        return row.never[action]
    if agent.writes(action) < row.min_writes:
        return "the action changes nothing at AWS"
    if len(agent.calls.get(action, ())) < row.min_calls:
        return f"the action makes fewer than {row.min_calls} calls"
    if row.min_calls > 1 and action in agent.in_parallel:
        return "it sends all its calls in parallel"
    return None


def _is_affected(agent: Agent, row: Row, action: str) -> bool:
    metadata_actions = row.of_metadata and action in agent.metadata_actions
    if row.remote:
        return action in agent.remote_calls
    return row is not NOTHING and (action in agent.calls or metadata_actions)


def _asks(agent: Agent, row: Row, action: str) -> tuple[str, ...]:
    """Return the metadata requests of an action without usable caches: a session, and credentials
    for calls to AWS.
    """
    if not row.uncached or not _is_affected(agent, row, action):
        return ()
    return (SESSION, CREDENTIALS) if action in agent.calls else (SESSION,)


def _owners(agent: Agent, row: Row, action: str, is_affected: bool) -> frozenset[str | None]:
    if action == PROBE_STANDBY:
        # The owner after the reload of the same step.
        action, is_affected = RELOAD, _is_affected(agent, row, RELOAD)
    lasts = is_affected and row.permanent and not row.remote
    # While another region is silent, a repair only changes its own region.
    if (action in REPAIRS and lasts) or (action == REPAIR and is_affected and row.remote):
        assert agent.drift is not None  # only agents with drift have these actions
        return agent.drift.owners
    if action == START:
        stopped = _owners(agent, row, STOP, _is_affected(agent, row, STOP))
        return stopped if lasts else frozenset((agent.other,))
    if action == STOP and not agent.stays_at_aws and not lasts:
        return frozenset()
    return frozenset((ACTIVE,))


def _writes_in(agent: Agent, row: Row, action: str, lasts: bool) -> int:
    if row.remote:
        return agent.writes(action) - agent.remote_writes(action)
    return 0 if lasts else agent.writes(action)


def _sees(loss: Loss, action: str) -> bool:
    if action == START:
        return loss.start != OK or loss.start_warns
    if action == PROBE and loss.probe is not None:
        return True
    looks: tuple[str, ...] = (MONITOR, DEEP) if loss.needs_cache else (PROBE, MONITOR, DEEP)
    looks = (DEEP,) if loss.deep_only else looks
    return loss.code != OK and action in looks


def _cannot_repair(agent: Agent, loss: Loss, action: str) -> bool:
    return action in REPAIRS and bool(loss.no_repair_says) and agent.drift is not None


def _writes_after(agent: Agent, loss: Loss, action: str) -> int:
    writes = {STOP: loss.stop_writes, START: loss.start_writes}.get(action)
    if _cannot_repair(agent, loss, action):
        return 0
    return agent.writes(action) if writes is None else writes


def _owners_after(agent: Agent, loss: Loss, action: str) -> frozenset[str | None]:
    if action == START and loss.start_owners is not None:
        return loss.start_owners
    if action == START and loss.start == OK:
        return frozenset((agent.other,))
    taken_away = action in (STOP, START) and not agent.stays_at_aws
    return loss.owners - {ACTIVE} if taken_away else loss.owners


def _heads(action: str, of_monitor: tuple[str, ...]) -> tuple[str, ...]:
    """Return how the exit reason of an action may begin, given the answer of a monitor."""
    return {START: (NOT_HERE,), MONITOR: of_monitor, RELOAD: (UNKNOWN,)}.get(action, ())


def _required_of_loss(agent: Agent, row: Row, loss: Loss, action: str) -> Required:
    """Return the required result after a real loss. Monitors report it, a stop succeeds, and a
    start on the other node restores the resource.
    """
    says: tuple[str, ...] = ()
    code = ACTIONS[action].healthy
    if action == DEEP:
        code, says = agent.deep_code, agent.deep_texts
    is_affected = _sees(loss, action)
    if _cannot_repair(agent, loss, action):
        code, says = (
            ACTIONS[action].code_if_blocked,
            loss.no_repair_says if action == RELOAD else (),
        )
    elif action == VALIDATE:
        code, says = loss.start, loss.start_says
    elif is_affected:
        code = {PROBE: loss.probe_code, START: loss.start}.get(action, loss.code)
        says = loss.start_says if action == START else loss.says
    return Required(
        code=code,
        says=says,
        traces=(),
        asks=_asks(agent, row, action),
        unreachable=False,
        refused=False,
        warns=action in row.warns
        or {STOP: loss.stop_warns, START: loss.start_warns}.get(action, False),
        stopped=loss.stopped,
        heads=_heads(action, (SOME_LOST,) if loss.code == DEGRADED else (LOST,)),
        writes=_writes_after(agent, loss, action),
        owners=_owners_after(agent, loss, action),
        max_calls=NOTHING.max_attempts * agent.parallel_calls,
        calls=None,
    )


def _required_when_misconfigured(agent: Agent, row: Row, action: str) -> Required:
    """Return the required result if a parameter of a running resource has a wrong value. Only a
    start fails; the other actions use the parameters with which the resource was started.
    """
    codes = {MONITOR: DEGRADED, DEEP: DEGRADED, REPAIR: DEGRADED, START: row.start}
    owners: frozenset[str | None] = frozenset((ACTIVE,))
    if action in (STOP, START) and not agent.stays_at_aws:
        owners = frozenset()
    elif agent.drift is not None and action in (*REPAIRS, PROBE_STANDBY):
        owners = agent.drift.owners
    says = agent.deep_texts if action == DEEP and agent.deep_texts else row.says
    return Required(
        code=codes.get(action, ACTIONS[action].healthy),
        says=says if action in (MONITOR, DEEP, RELOAD, START) else (),
        traces=(),
        asks=(),
        unreachable=False,
        refused=False,
        warns=False,
        writes=agent.writes(action) if action == STOP else 0,
        owners=owners,
        # A parameter that is wrong for every node stops the resource everywhere.
        heads=(LOST,) if action == START else _heads(action, (SERVED,)),
        max_calls=row.max_attempts * agent.parallel_calls,
        calls=None,
    )


def required(agent: Agent, row: Row, action: str) -> Required | str:
    """Return the required result of a cell, or the reason why it is not applicable."""
    loss = row.losses.get(agent.name)
    not_applicable = loss if isinstance(loss, str) else _why_not_applicable(agent, row, action)
    if isinstance(loss, Loss) and action in (*REPAIRS, VALIDATE) and not row.uncached:
        not_applicable = "a loss is neither drift nor a wrong configuration"
    if not_applicable is not None:
        return not_applicable
    if isinstance(loss, Loss):
        return _required_of_loss(agent, row, loss, action)
    if row.misconfigured:
        return _required_when_misconfigured(agent, row, action)
    is_affected = _is_affected(agent, row, action)
    lasts = is_affected and row.permanent
    code = ACTIONS[action].code_if_blocked if lasts else ACTIONS[action].healthy
    says = row.says if lasts else ()
    if lasts and (action == START or (action == VALIDATE and row.start != OK)):
        code = row.start
    elif action == DEEP and not lasts:
        code, says = agent.deep_code, agent.deep_texts
    return Required(
        code=code,
        says=tuple(text.format(**agent.words) for text in says),
        traces=tuple(text.format(**agent.words) for text in row.traces if is_affected),
        asks=_asks(agent, row, action),
        unreachable=is_affected and row.unreachable,
        refused=is_affected and any(rule.kind == "refuse" for rule in row.rules),
        warns=is_affected
        and action in (row.warns | row.warns_remote if agent.remote_calls else row.warns),
        writes=_writes_in(agent, row, action, lasts),
        owners=_owners(agent, row, action, is_affected),
        max_calls=row.max_attempts * agent.parallel_calls,
        heads=_heads(action, (UNKNOWN,)),
        logs=row.logs.get(action, "") if code == OK else "",
        calls=agent.calls.get(action, ()) if row is NOTHING else None,
    )
