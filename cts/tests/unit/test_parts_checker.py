# SPDX-License-Identifier: GPL-2.0-or-later
"""The build refuses a part with a mistake, and names its file and line."""

import re
import shutil
import subprocess

import pytest
from harness.agent_runner import BUILD
from lab.state import REPOSITORY


@pytest.fixture
def parts(tmp_path):
    return shutil.copytree(REPOSITORY / "xml/parts", tmp_path / "parts")


def check(parts, body):
    """Check the parts with one more service, whose elements begin in line 2."""
    (parts / "99-new.xml").write_text(f'<part option="service" value="new">\n{body}\n\n</part>\n')
    values = (REPOSITORY / "xml/defaults/recommended.conf").read_text()
    argv = [BUILD / "check-parts", parts, *re.findall(r"^(\w+)=", values, re.MULTILINE)]
    done = subprocess.run(argv, capture_output=True, text=True, check=False)
    assert done.returncode == bool(done.stderr)
    return done.stderr


def test_variable_may_use_the_loop_of_its_reader(parts):
    assert check(parts, '<set name="x1" value="{n}"/><group each="n in nodes" id="{x1}"/>') == ""


@pytest.mark.parametrize(
    ("body", "line", "said"),
    [
        ('<group id="{directroy}"\nen="a" ja="b"/>', 2, 'defines the variable "directroy"'),
        ('<notice\nen="{nmae}"\nja="b"/>', 3, '"nmae"'),
        ('<group id="{nodes.{frist}}"/>', 2, '"frist"'),
        ('<group id="{Name}"/>', 2, '"Name"'),
        ('<group id="{was.prot}"/>', 2, '"prot"'),
        ('<group id="{name"/>', 2, "lacks its }"),
        ('<group id="a" if="ip !dsik"/>', 2, '"dsik"'),
        ('<group id="a" if="ip@nets"/>', 2, '"nets"'),
        ('<group id="a" if="!data=none|dsik"/>', 2, 'no choice "dsik"'),
        ('<group id="a" each="n in ndoes"/>', 2, '"ndoes"'),
        ('<group id="a" each="nodes"/>', 2, "ITEM in LIST"),
        ('<set name="x1" value="{n}"/>\n<group id="{x1}"/>', 3, "no loop around <group> gives: n"),
        ('<set name="need_data" value="yes"/>', 2, "nothing reads"),
        ('<set name="port" value="{port}"/>', 2, "depends on itself: port -> port"),
        ('<set name="x1" value="{x2}"/><set name="x2" value="" if="x1"/>', 2, "x1 -> x2 -> x1"),
        ('<set name="has_device" value=""/>', 2, "does not let a service set it"),
        ('<set name="port"/>', 2, "exactly one of"),
        ('<set name="port" cib="a[@b"/>', 2, "no XPath"),
        ('<notice\nen="a & b"\nja="c"/>', 3, "&amp;"),
        ('<notice en="a"/>', 2, 'both "en" and "ja"'),
        ('<resouce id="a"/>', 2, "no element <resouce>"),
        ('<op name="start"/>', 2, "<part> has no element <op>"),
        ('<resource id="a"\ngruop="b"\n/>', 3, 'no attribute "gruop"'),
        ("<resource/>", 2, 'lacks the attribute "id"'),
        ('<resource id="a" like="asw"/>', 2, "names no <template>"),
        ('<resource id="a" agent="nginx"/>', 2, 'agent="nginx" is not valid'),
        ('<option name="x1" kind="prot" en="a" ja="b"/>', 2, 'no kind "prot"'),
        ('<option name="ip" kind="port" en="a" ja="b"/>', 2, "an earlier option"),
        ('<require name="prefix"/>', 2, "names no option"),
        ('<step of="node" file="none.sh"/>', 2, "there is no file"),
        ('<step of="node" file="plan.sh" uses="nmae"/>', 2, '"nmae"'),
        ('<step of="node" file="plan.sh">true</step>', 2, "has text"),
    ],
)
def test_mistake_is_named_with_its_line(parts, body, line, said):
    (message,) = check(parts, body).splitlines()
    assert message.startswith(f"{parts}/99-new.xml:{line}: ")
    assert said in message


def test_forgotten_file_is_named(parts):
    (parts / "node/new.sh").write_text("true\n")
    said = check(parts, "")
    assert "node/new.sh:1: no <step> names this file" in said
    assert "node/new.sh:1: the first line must be the licence" in said
