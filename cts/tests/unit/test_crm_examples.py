# SPDX-License-Identifier: GPL-2.0-or-later
"""The examples for crm have the settings of the pcs scripts beside them.

The tests in cluster/ compare the configurations that both make.
"""

import re
from collections import Counter
from pathlib import Path

import pytest
from lab.state import REPOSITORY

SUFFIX = "-crmsh.conf"
EXAMPLES = sorted((REPOSITORY / "xml" / "scenarios").glob(f"*{SUFFIX}"))
SETTING = re.compile(r'\b([\w-]+=(?:"[^"]+"|[^\s"]+))')


def settings(text: str) -> Counter[str]:
    """Return the settings in the commands of a file, with their number.

    test_watchdog_configurations.py compares the values that a script calculates.
    """
    # crm has a syntax of its own for the kind of an order, scores, and an alert.
    text = text.replace(" Optional: ", " kind=Optional ").replace(" -inf: ", " score=-INFINITY ")
    text = re.sub(r" (-?\d+): ", r" score=\1 ", text)
    text = re.sub(r'^alert (\S+) "(\S+)"', r"id=\1 path=\2", text, flags=re.MULTILINE)
    return Counter(setting for setting in SETTING.findall(text) if "$" not in setting)


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.name.removesuffix(SUFFIX))
def test_settings_are_those_of_the_pcs_script(example: Path) -> None:
    """crm needs more than pcs, which adds the timeouts that the agents recommend."""
    script = example.with_name(example.name.removesuffix(SUFFIX) + ".sh").read_text()
    commands = script.partition("\nchange ")[2].partition("\npcs cluster cib-push")[0]
    wanted = settings(commands)
    assert wanted
    assert wanted - settings(example.read_text()) == Counter()


@pytest.mark.parametrize("example", EXAMPLES, ids=lambda path: path.name.removesuffix(SUFFIX))
def test_file_is_ascii(example: Path) -> None:
    """crmsh reads it in the encoding of the locale, which is ASCII for the Python 3.6 of SLES 15 in
    the locale C.
    """
    assert example.read_bytes().isascii()
