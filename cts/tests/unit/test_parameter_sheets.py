# SPDX-License-Identifier: GPL-2.0-or-later
"""The parameter sheets, and the comments of the ready configurations."""

import re
from pathlib import Path
from xml.etree import ElementTree

import pytest
from tools import parameter_sheets as sheets

JAPANESE = re.compile("[ぁ-んァ-ン]")


@pytest.fixture(scope="module")
def outputs() -> dict[Path, str]:
    return sheets.outputs()


def test_sheets_and_comments_are_current(outputs):
    """After a change in xml/scenarios, run `python -m tools.parameter_sheets`."""
    assert [str(path) for path, text in outputs.items() if path.read_text() != text] == []
    found = {path for place in sheets.PLACES.values() for path in place.glob("sheets/*")}
    assert found - outputs.keys() == set()


@pytest.mark.parametrize("name", sheets.names())
def test_sheet_has_each_value_of_the_file(name):
    configuration = ElementTree.parse(sheets.SCENARIOS / f"{name}.xml").find("configuration")
    values = {
        value
        for element in configuration.iter()
        for key, value in element.items()
        # The score of a set of parameters only orders the sets.
        if key != "id" and not (key == "score" and value in ("1", "INFINITY"))
    }
    sheet = sheets.sheet(name, "en")
    assert {value for value in values if value not in sheet} <= {"0s"}


def test_each_reason_is_used():
    used = {
        sheets.reason_of(name, setting)
        for name in sheets.names()
        for setting in sheets.all_settings(name)
    }
    assert [reason.at for reason in sheets.REASONS if reason not in used] == []


def test_setting_without_a_reason_is_named():
    cib = """<cib><configuration><crm_config><cluster_property_set id="options">
        <nvpair id="new" name="batch-limit" value="1"/>
    </cluster_property_set></crm_config></configuration></cib>"""
    (setting,) = sheets.settings(cib)
    with pytest.raises(ValueError, match=r'nfs\.xml: "crm_config/batch-limit" has no reason'):
        sheets.reason_of("nfs", setting)


def test_files_have_comments_in_japanese():
    """The files for crmsh must be ASCII, and name the Japanese sheet instead."""
    for path in sheets.SCENARIOS.iterdir():
        assert JAPANESE.search(path.read_text()) or "docs/ja/sheets/" in path.read_text(), path


def test_links_lead_to_files(outputs):
    links = [
        path.parent / target
        for path, text in outputs.items()
        for target in re.findall(r"\]\(([^)#]+)", text)
    ]
    assert links != []
    assert [link for link in links if not link.exists()] == []
