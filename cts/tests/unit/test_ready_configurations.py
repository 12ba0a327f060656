# SPDX-License-Identifier: GPL-2.0-or-later
"""What the ready configurations must have in common."""

import shutil
from pathlib import Path
from xml.etree import ElementTree

import pytest
from harness import pcs, ready_configurations

FILES = ready_configurations.files()

pytestmark = pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)


def test_resource_that_waits_for_the_operator_does_so_for_ever(path: Path) -> None:
    """When a failure expires, Pacemaker starts a resource again that it has stopped for it. It would
    then take the address or record back from the other region.
    """
    for resource in ElementTree.parse(path).iter("primitive"):
        if resource.find("./operations/op[@on-fail='stop']") is not None:
            expires = resource.find("./meta_attributes/nvpair[@name='failure-timeout']")
            assert expires is not None
            assert expires.get("value") == "0"


def test_clients_reach_the_address_on_interfaces_as_aws_creates_them(path: Path) -> None:
    """AWS drops packets to an address of a route while the source/destination check is on."""
    resources = list(ElementTree.parse(path).iter("primitive"))
    addresses = [
        resource
        for resource in resources
        if resource.get("type") in ("route-table-vip", "transit-gateway-vip")
        and resource.find("./instance_attributes/nvpair[@name='ip']") is not None
    ]
    assert addresses or any(resource.get("type") == "nlb-health-probe" for resource in resources)
    for resource in addresses:
        setting = resource.find(
            "./instance_attributes/nvpair[@name='disable_source_dest_check'][@value='true']"
        )
        assert setting is not None, resource.get("id")


def test_file_for_crmsh_is_ascii(path: Path) -> None:
    """crmsh reads it in the encoding of the locale, which is ASCII for the Python 3.6 of SLES 15 in
    the locale C.
    """
    assert path.with_name(f"{path.stem}-crmsh.conf").read_bytes().isascii()


def test_pcs_can_change_the_file(path: Path, tmp_path: Path) -> None:
    pcs.change_file(Path(shutil.copy(path, tmp_path)))
