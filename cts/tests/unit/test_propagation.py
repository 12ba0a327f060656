# SPDX-License-Identifier: GPL-2.0-or-later
"""The delays between a change in the lab's AWS and its effect on packets."""

from lab.aws.propagation import Propagation
from lab.aws.settings import Settings


def snapshot(route, association, address, unhealthy=2):
    tables = [{"id": "table", "routes": [route]}]
    region = {
        "route_tables": tables,
        "transit_gateways": [{"id": "hub", "tables": tables}],
        "addresses": [association],
        "enis": [{"id": "eni", "ips": [address], "ips6": [address]}],
        "target_groups": [{"health_check": {"interval_s": 5, "unhealthy": unhealthy}}],
    }
    return {"regions": {"tokyo": region}}


def test_each_kind_of_change_has_its_own_delay():
    settings = Settings(route_delay_s=5, association_delay_s=6)
    propagation = Propagation(settings, snapshot(*"aaa"))
    assert propagation.add(snapshot(*"bbb"), 100) == {5, 6}
    assert propagation.in_effect(100) == snapshot(*"aab")
    propagation.add(snapshot(*"ccc"), 103)
    for now, owners in ((104, "aac"), (105, "bac"), (106, "bbc"), (108, "cbc"), (109, "ccc")):
        assert propagation.in_effect(now) == snapshot(*owners)


def test_slow_change_does_not_undo_a_later_quick_one():
    settings = Settings(address_delay_s=5)
    propagation = Propagation(settings, snapshot(*"aaa"))
    propagation.add(snapshot(*"bbb"), 100)
    assert propagation.in_effect(100) == snapshot(*"bba")
    settings.address_delay_s = 0
    propagation.add(snapshot(*"ccc"), 101)
    assert propagation.in_effect(101) == propagation.in_effect(105) == snapshot(*"ccc")


def test_late_balancer_needs_more_failed_checks():
    propagation = Propagation(Settings(balancer_delay_s=31), snapshot(*"aaa"))
    assert propagation.in_effect(0) == snapshot(*"aaa", unhealthy=9)
