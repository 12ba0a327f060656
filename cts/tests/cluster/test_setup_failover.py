# SPDX-License-Identifier: GPL-2.0-or-later
"""The main path of the README: `ocf-aws setup`, aws.sh, `apply`, `status`, and a lost node.

`pytest --from-package` runs it with the programs of `make deb`.
"""

import pytest
from harness import services, setup, status
from harness.lab_names import lab_name
from harness.setup import Operator, create_table, draw, formed, served_by, succeeds
from lab.state import until
from lab.topology import SCENARIOS, WEB_PORT

pytestmark = [pytest.mark.long, pytest.mark.own_lab]


@pytest.fixture
def drawn(nodes):
    return draw(nodes)


@pytest.fixture
def operator(drawn, nodes, agents, worker_id):
    scenario = SCENARIOS["three-zones"](nodes)
    with formed(lab_name(f"setup_{worker_id}"), scenario, drawn, agents=agents) as lab:
        yield Operator(lab)


def protect(operator, drawn, options):
    operator.protect(drawn.name, *options.split(), "--ip", drawn.ip)


def wait_recovered(operator, lost):
    """Fencing starts the lost node again, and nobody has to repair anything."""
    until(lambda: operator.lab.is_running(lost), status.SETTLE_S, f"{lost} to boot", 1)
    setup.wait_formed(operator.lab)
    for node in operator.nodes:
        status.wait_for(operator.lab, node, None)


@pytest.mark.parametrize("nodes", [pytest.param(2, marks=pytest.mark.basic), 3])
def test_nginx(operator, drawn, nodes):
    lab, url = operator.lab, f"http://{drawn.ip}:{WEB_PORT}/"
    operator.plain_cli = nodes == 3
    services.nginx(lab)
    options = f"--service nginx --nginx-config /srv/nginx.conf --port {WEB_PORT}"
    protect(operator, drawn, options)
    active = served_by(lab, "client", url)
    lab.kill(active)
    assert served_by(lab, "client", url) in set(operator.nodes) - {active}
    wait_recovered(operator, active)


@pytest.mark.parametrize("nodes", [2])
def test_hanging_nginx_is_recovered(operator, drawn):
    lab, url = operator.lab, f"http://{drawn.ip}:{WEB_PORT}/"
    services.nginx(lab)
    options = f"--service nginx --nginx-config /srv/nginx.conf --port {WEB_PORT}"
    protect(operator, drawn, options)
    active = served_by(lab, "client", url)
    lab.exec(active, "sh", "-ec", "pkill -STOP -P $(cat /run/nginx.pid)")
    assert served_by(lab, "client", url) == active


@pytest.mark.parametrize("nodes", [2, 3])
def test_postgresql(operator, drawn):
    lab, vip = operator.lab, f"{drawn.name}-vip"
    protect(operator, drawn, "--service postgresql --data replication")
    insert, read = create_table(operator, vip, drawn.ip)
    for _ in range(3):
        assert succeeds(lab, setup.write(insert))
    active = operator.active(vip)
    lab.kill(active)
    until(lambda: succeeds(lab, setup.write(insert)), 240, "a commit on another node", 1)
    assert operator.active(vip) != active
    wait_recovered(operator, active)
    assert setup.lost_writes(lab, "client", read) == set()
