# SPDX-License-Identifier: GPL-2.0-or-later
"""The comparison with Patroni reports what was measured."""

from tools.compare_patroni import BETWEEN, KILL, RECONNECTING, SWITCHOVER, Outage, report, split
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
    assert "| ocf-aws | 2.0 (1.0 to 9.0) | 12.0 (12.0 to 12.0) |" in text
    assert "0.50 of its time for a switchover, and 0.40 for a killed node" in text
    assert "more than 20 s" in text
    assert "| demote | 1.00 | 0.00 |" in text
