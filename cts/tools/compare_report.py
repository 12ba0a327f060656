# SPDX-License-Identifier: GPL-2.0-or-later
"""The table and the picture of `make compare`."""

import statistics
from collections.abc import Iterator
from dataclasses import dataclass, field
from enum import StrEnum

from harness.held_connections import KINDS
from lab.timeline import FAINT, FONT, INK, NODE_COLOURS, WIDTH, caption, rectangle


class Event(StrEnum):
    """What happens, as the table and the picture name it."""

    MOVE = "planned move"
    KILL = "node killed"
    OUTAGE = "AWS API fails for 2 minutes"


@dataclass(frozen=True)
class Result:
    """What a client and the cluster have seen of one event."""

    agent: str
    event: Event
    unanswered_s: float  # how long the client was without an answer
    stops: int  # how often the cluster stopped the service
    fenced: list[str]
    calls: int  # of all nodes to the APIs of AWS, without IMDS
    # For each kind of client with an open connection, when that has ended; None if it hangs.
    held_s: dict[str, float | None] = field(default_factory=dict)


# The agent of ClusterLabs and the one of this project.
Names = tuple[str, str]

TITLE, SUBTITLE = "How long clients get no answer", "Seconds, shorter is better"
EXPLAINED = {
    Event.MOVE: "to the other node",
    Event.KILL: "with detection and fencing",
    Event.OUTAGE: "while the service is healthy",
}
SIDES = {"ClusterLabs resource-agents": "#a0aec0", "ocf-aws": NODE_COLOURS[0]}
LEFT, GAP, VALUE_WIDTH = 150, 24, 48
TOP, BAR, PAIR_GAP = 134, 20, 14


def _of(results: list[Result], agent: str, event: Event) -> list[Result]:
    return [result for result in results if (result.agent, result.event) == (agent, event)]


def _median(results: list[Result], agent: str, event: Event) -> float:
    return statistics.median(result.unanswered_s for result in _of(results, agent, event))


def _shown(seconds: float) -> str:
    return f"{seconds:.1f}" if 0 < seconds < 10 else f"{seconds:.0f}"


def _reaction(outages: list[Result]) -> str:
    """Return what the cluster did to a healthy service while the API failed."""
    if any(result.fenced for result in outages):
        return "fences the node"
    return "stops the service" if any(result.stops for result in outages) else "nothing"


def table(pairs: list[Names], results: list[Result]) -> str:
    """Format the values of all runs in Markdown, in seconds, one line for each agent.

    The calls are the fewest of all runs, because a recurring monitor may fall into a move.
    """
    head = ["agent", *Event, "what the cluster does then", "API calls of a move"]
    rows = []
    for agent in (name for pair in pairs for name in pair):
        found = [_of(results, agent, event) for event in Event]
        values = [sorted(result.unanswered_s for result in same) for same in found]
        cells = [", ".join(map(_shown, seconds)) for seconds in values]
        moves, _kills, outages = found
        reaction = _reaction(outages) if outages else ""
        calls = str(min(move.calls for move in moves)) if moves else ""
        rows.append([f"`{agent}`", *cells, reaction, calls])
    return _markdown(head, rows)


def table_of_held(pairs: list[Names], results: list[Result]) -> str:
    """Format the seconds from each killed node until its open connections ended."""
    rows = []
    for agent in (name for pair in pairs for name in pair):
        values = [[one.held_s[kind] for one in _of(results, agent, Event.KILL)] for kind in KINDS]
        cells = [", ".join("hangs" if s is None else _shown(s) for s in each) for each in values]
        rows.append([f"`{agent}`", *cells])
    return _markdown(["agent", *(f"client that {kind}" for kind in KINDS)], rows)


def _markdown(head: list[str], rows: list[list[str]]) -> str:
    lines = [f"| {' | '.join(cells)} |" for cells in (head, *rows)]
    return "\n".join([lines[0], f"|{'---|' * len(head)}", *lines[1:]])


def draw(pairs: list[Names], results: list[Result]) -> str:
    """Draw the medians as bars: a column for each event, two bars for each pair."""
    height = TOP + len(pairs) * (2 * BAR + PAIR_GAP) + 10
    parts = [
        caption(20, 34, TITLE, size=20, weight=600),
        caption(20, 56, SUBTITLE, colour=FAINT, size=14),
        *_legend(),
    ]
    for number, pair in enumerate(pairs):
        for side, agent in enumerate(pair):
            y, weight = _top(number, side) + 14, 600 if side else 400
            parts.append(caption(LEFT - 12, y, agent, anchor="end", weight=weight))
    for column, event in enumerate(Event):
        parts += _column(column, event, pairs, results)
    return (
        f"<svg xmlns='http://www.w3.org/2000/svg' width='{WIDTH}' height='{height}' "
        f"viewBox='0 0 {WIDTH} {height}' {FONT} font-size='13' fill='{INK}'>\n"
        "<!-- SPDX-License-Identifier: GPL-2.0-or-later -->\n"
        f"<rect width='{WIDTH}' height='{height}' fill='#ffffff'/>\n"
        + "\n".join(parts)
        + "\n</svg>\n"
    )


def _legend() -> Iterator[str]:
    for x, (side, colour) in zip((WIDTH - 370, WIDTH - 130), SIDES.items(), strict=True):
        yield rectangle(x, 22, 14, 14, colour)
        yield caption(x + 20, 34, side, size=14)


def _top(pair: int, side: int) -> int:
    return TOP + pair * (2 * BAR + PAIR_GAP) + side * BAR


def _column(column: int, event: Event, pairs: list[Names], results: list[Result]) -> Iterator[str]:
    """Draw the bars of an event. Each event has a scale of its own."""
    width = (WIDTH - LEFT - GAP * len(Event)) / len(Event)
    left = LEFT + column * (width + GAP)
    yield caption(left, TOP - 30, event[0].upper() + event[1:], size=14, weight=600)
    yield caption(left, TOP - 13, EXPLAINED[event], colour=FAINT)
    medians = [[_median(results, agent, event) for agent in pair] for pair in pairs]
    scale = (width - VALUE_WIDTH) / max(1, *(max(values) for values in medians))
    for number, values in enumerate(medians):
        for side, (seconds, colour) in enumerate(zip(values, SIDES.values(), strict=True)):
            y, length = _top(number, side), seconds * scale
            # A bar without length would look like a missing value.
            yield rectangle(left, y + 1, max(length, 2), BAR - 2, colour)
            yield caption(left + length + 8, y + 14, f"{_shown(seconds)} s")
