# SPDX-License-Identifier: GPL-2.0-or-later
"""The table and the picture of `make compare` show what was measured."""

from xml.etree import ElementTree

from tools.compare_report import Event, Result, draw, table, table_of_held

PAIRS = [("awseip", "elastic-ip"), ("awsvip", "secondary-ip")]


def _results(agent: str, outage_s: float, **outage: object) -> list[Result]:
    """Three moves, three kills and one outage, the slowest first."""
    seen = {Event.MOVE: (8.26, 7, 0.5), Event.KILL: (17.2, 12, 9.96)}
    return [
        Result(agent, event, seconds, 1, [], calls)
        for event, times in seen.items()
        for seconds, calls in zip(times, (6, 4, 5), strict=True)
    ] + [Result(agent, Event.OUTAGE, outage_s, **{"stops": 0, "fenced": [], "calls": 1} | outage)]


RESULTS = [
    *_results("awseip", 160.4, stops=2),
    *_results("elastic-ip", 0),
    *_results("awsvip", 170, stops=1, fenced=["n1"]),
    *_results("secondary-ip", 20.1),
]


def test_table_has_all_values_and_the_reaction_to_the_outage() -> None:
    rows = [
        [cell.strip() for cell in line.strip("|").split("|")]
        for line in table(PAIRS, RESULTS).splitlines()
    ]
    assert rows[0][1:4] == list(Event)
    moved, killed = "0.5, 7.0, 8.3", "10.0, 12, 17"
    assert rows[2:] == [
        ["`awseip`", moved, killed, "160", "stops the service", "4"],
        ["`elastic-ip`", moved, killed, "0", "nothing", "4"],
        ["`awsvip`", moved, killed, "170", "fences the node", "4"],
        ["`secondary-ip`", moved, killed, "20", "nothing", "4"],
    ]


def test_fence_agents_have_no_values_for_other_events() -> None:
    """An empty list of outages must not read as "the cluster does nothing"."""
    names = ("fence_aws", "fence_ec2_instance")
    results = [Result(name, Event.KILL, 12, 0, ["n2"], 9) for name in names]
    assert table([names], results).splitlines()[2] == "| `fence_aws` |  | 12 |  |  |  |"


def test_bars_are_as_long_as_the_medians() -> None:
    picture = ElementTree.fromstring(draw(PAIRS, RESULTS))
    svg = "{http://www.w3.org/2000/svg}"
    # The first one is the background, the next two are the legend.
    widths = [float(bar.attrib["width"]) for bar in picture.findall(f"{svg}rect")][3:]
    moved, killed, outages = widths[:4], widths[4:8], widths[8:]
    assert len(set(moved)) == len(set(killed)) == 1
    assert outages[1] < outages[3] < outages[0] < outages[2]
    assert abs(outages[0] / outages[2] - 160.4 / 170) < 0.01
    texts = [text.text for text in picture.findall(f"{svg}text")]
    assert [text for text in texts if text.endswith(" s")][::4] == ["7.0 s", "12 s", "160 s"]


def test_connection_that_has_not_ended_is_shown_as_hanging() -> None:
    held = ({"sends": 26.2, "waits": None}, {"sends": 9.5, "waits": 9.61})
    results = [
        Result(name, Event.KILL, 9, 0, [], 1, one) for name, one in zip(PAIRS[0], held, strict=True)
    ]
    assert table_of_held(PAIRS[:1], results).splitlines()[2:] == [
        "| `awseip` | 26 | hangs |",
        "| `elastic-ip` | 9.5 | 9.6 |",
    ]
