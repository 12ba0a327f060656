# SPDX-License-Identifier: GPL-2.0-or-later
"""When the harness takes a standby for ready.

The history "restarted" is abridged from crm_mon 2.1.5. The others are written by hand in its form.
"""

import xml.etree.ElementTree as ET

import pytest
from harness.replicated_postgresql import is_starting

PROBE = '<operation_history call="7" task="probe"/>'
OLD_MONITOR = '<operation_history call="41" task="monitor" interval="4000ms"/>'
PENDING_START = '<operation_history call="-1" task="start"/>'
START = '<operation_history call="104" task="start"/>'
MONITOR = '<operation_history call="106" task="monitor" interval="4000ms"/>'


def status(history: str, managed: str = "true") -> ET.Element:
    return ET.fromstring(f"""<pacemaker-result>
        <resources><clone id="db-clone">
            <resource id="db" managed="{managed}"><node name="n2"/></resource>
        </clone></resources>
        <node_history><node name="n2">
            <resource_history id="db">{history}</resource_history>
        </node></node_history>
    </pacemaker-result>""")


@pytest.mark.parametrize(
    "history",
    ["", PROBE, START, OLD_MONITOR + START, PENDING_START + OLD_MONITOR],
    ids=["nothing", "probed", "started", "restarted", "restarting"],
)
def test_database_starts_until_it_is_monitored(history: str) -> None:
    assert is_starting(status(history))


def test_monitor_ends_the_start() -> None:
    assert not is_starting(status(START + MONITOR))


def test_no_monitor_is_awaited_in_maintenance_mode() -> None:
    assert not is_starting(status(START, managed="false"))
