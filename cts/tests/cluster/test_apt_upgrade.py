# SPDX-License-Identifier: GPL-2.0-or-later
"""Upgrades by apt under a running database, on machines with DRBD and systemd.

Both cases use one cluster, set up from the templates of 0.3.0. The current templates need programs
that the old packages lack.
"""

import pytest
from harness import machines, release, replicated_disk, status
from harness.lab_names import lab_name
from harness.machines import APT, run
from harness.replicated_postgresql import writing
from harness.undisturbed import assert_undisturbed
from lab.machines import set_up

pytestmark = [pytest.mark.long, pytest.mark.machines]


@pytest.fixture(scope="module")
def cluster():
    old = release.package(release.FOURTH)
    with replicated_disk.postgresql(lab_name("apt"), package=old) as lab:
        yield lab


@pytest.fixture(scope="module")
def client(cluster, tmp_path_factory):
    with writing(cluster, tmp_path_factory.mktemp("client") / "client.jsonl") as writer:
        yield writer


def versions(lab):
    query = ("dpkg-query", "--show", "--showformat=${Version}", "ocf-aws")
    return {lab.exec(node, *query).stdout for node in lab.topology.nodes}


@pytest.mark.parametrize(
    ("commit", "version"),
    [(release.FOURTH, "0.3.0"), (release.THIRD, "0.2.0")],
    ids=["0.3.0", "0.2.0"],
)
def test_upgrade_does_not_disturb_the_database(cluster, client, commit, version):
    """The agent of the old release starts the address, by a move."""
    for node in cluster.topology.nodes:
        machines.copy(cluster, release.package(commit), node, "/tmp/old.deb")
        machines.copy(cluster, set_up.built_package(), node, "/tmp/new.deb")
    run(cluster, f"{APT} --allow-downgrades /tmp/old.deb")
    assert versions(cluster) == {version}
    replicated_disk.play(cluster, client, replicated_disk.CASES["planned move"])

    assert_undisturbed(cluster, client, f"{APT} /tmp/new.deb")
    run(cluster, f"{APT} /tmp/new.deb")
    assert version not in versions(cluster)
    status.wait_for(cluster, "n1", None)
