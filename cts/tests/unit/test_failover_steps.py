# SPDX-License-Identifier: GPL-2.0-or-later
"""How the benchmark of failovers divides an outage."""

from tools.failover.steps import AWS, DETECTION, FENCING, OURS, SERVICE, Step, split


def test_each_moment_counts_once_and_gaps_are_ours():
    steps = [
        Step(0, 16, DETECTION, "begins before the outage"),
        Step(17, 20, AWS, "calls around the stop"),
        Step(18, 19, FENCING, "the stop"),
        Step(20, 23, OURS, "the start of the address"),
        Step(23, 99, SERVICE, "ends after the outage"),
        Step(22, 27, AWS, "the route"),
    ]
    assert split(steps, 10, 31) == {DETECTION: 6, FENCING: 1, AWS: 7, SERVICE: 4, OURS: 3}
