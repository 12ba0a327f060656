# SPDX-License-Identifier: GPL-2.0-or-later
"""The comparison with Patroni reports what was measured."""

from tools.compare_patroni import (
    BETWEEN,
    KILL,
    RECONNECTING,
    SWITCHOVER,
    Outage,
    report,
    report_costs,
    split,
)
from tools.compare_rest import Cost
from tools.failover.steps import AWS, OURS, SERVICE, Step


def test_each_moment_of_an_outage_counts_once() -> None:
    found = [
        Step(0, 2, SERVICE, "demote of db on n1"),
        Step(3, 7, OURS, "start of vip on n2"),
        Step(4, 6, SERVICE, "promote of db on n2"),
        Step(8, 9, AWS, "DescribeRouteTables by n3"),
        Step(11, 12, SERVICE, "start of db on n1"),
    ]
    actions = {"demote of db": 1, "start of vip": 2, "promote of db": 2}
    assert split(found, 1, 10) == actions | {BETWEEN: 1, RECONNECTING: 3}


def test_report_has_medians_ratios_and_the_stop_time_from_which_patroni_wins() -> None:
    outages = [Outage("ocf-aws", SWITCHOVER, each, {"demote": each / 2}) for each in (1, 2, 9)]
    outages += [Outage("ocf-aws", KILL, 12), Outage("P", SWITCHOVER, 4), Outage("P", KILL, 30)]
    text = "\n".join(report(outages))
    assert "| ocf-aws | 2.00 (1.00 to 9.00; 3) | 12.00 (12.00 to 12.00; 1) |" in text
    assert "| P | switchover | 0.50 |\n| P | node killed | 0.40 |" in text
    assert "more than 20 s" in text
    assert "| demote | 1.00 | 0.00 |" in text


def test_report_of_some_parts_has_only_what_was_measured() -> None:
    outages = [Outage("ocf-aws, two nodes", SWITCHOVER, 1), Outage("P", KILL, 30)]
    rows = [line for line in report(outages) if line][2:]
    assert rows == [
        "| ocf-aws, two nodes | 1.00 (1.00 to 1.00; 1) |  |",
        "| P |  | 30.00 (30.00 to 30.00; 1) |",
    ]


def test_costs_are_compared_with_those_of_the_same_cluster_and_state() -> None:
    costs = [Cost("ocf-aws", "idle", 10, 0), Cost("ocf-aws 0.4.0, two nodes", "idle", 200, 9)]
    costs += [Cost("ocf-aws 0.4.0", "busy", 80, 7), Cost("ocf-aws 0.4.0", "idle", 50, 3)]
    assert list(report_costs(costs))[2:] == ["| ocf-aws, idle | 10 (50) | 0.20 | 0 (3) |", ""]
