# SPDX-License-Identifier: GPL-2.0-or-later
"""`ocf-aws setup` accepts the command lines of the manual, and prints what its page shows.

With --nodes and --region it asks neither a cluster nor the metadata.
"""

import re
import shlex
import subprocess
from pathlib import Path

import pytest
from harness.agent_runner import BUILD
from harness.pages import blocks, english_pages, section
from lab.state import REPOSITORY

DOCS = REPOSITORY / "docs"
LINE = re.compile(r"ocf-aws setup (--name [^`\n]+)")
LINES = [line for page in english_pages() for line in LINE.findall(page.read_text())]


def node_counts(line: str) -> tuple[int, ...]:
    """Replication within one region has the same command line for two and for three nodes."""
    return (2, 3) if "--data replication" in line and "--remote-nodes" not in line else (2,)


def setup(line: str, directory: Path, node_count: int = 2, locale: str = "C") -> str:
    """Run a command line with the facts that a node of the page's cluster would know."""
    nodes = "n1=10.0.2.10,n2=10.0.4.10" + (",n3=10.0.6.10" if node_count == 3 else "")
    if "--replica" in line.split():
        nodes = nodes.replace("10.0.", "10.2.")
    words = [*shlex.split(line), "--nodes", nodes, "--region", "ap-northeast-1"]
    if "--clients" not in words:
        words += ["--clients", "10.0.0.0/16"]
    if "postgresql" in words:
        words += ["--programs", "/usr/lib/postgresql/15/bin"]
    if "watchdog" in line:
        words += ["--quorum-device"]
    return subprocess.check_output(
        [BUILD / "bin" / "ocf-aws", "setup", *words],
        stdin=subprocess.DEVNULL,
        cwd=directory,
        env={"PATH": "/usr/bin:/bin", "LANG": locale},
        text=True,
    )


@pytest.mark.parametrize(
    ("line", "node_count"), [(line, count) for line in LINES for count in node_counts(line)]
)
def test_command_line_is_accepted(line: str, node_count: int, tmp_path: Path) -> None:
    if "--service" not in line:  # it changes the service of the first example
        setup(LINE.search((DOCS / "set-up/service.md").read_text())[1], tmp_path)
    setup(line, tmp_path, node_count)
    assert len(list(tmp_path.glob("*/cluster.sh"))) == 1


@pytest.mark.parametrize(
    ("page", "title", "locale"),
    [("set-up/service.md", "The steps", "C"), ("ja/set-up/service.md", "手順", "ja_JP.UTF-8")],
)
def test_output_is_that_of_the_page(page: str, title: str, locale: str, tmp_path: Path) -> None:
    (block,) = blocks(section(DOCS / page, title))
    command, _, shown = block.partition("\n")
    assert setup(LINE.search(command)[1], tmp_path, locale=locale) == shown


def test_readme_shows_the_beginning_of_the_output(tmp_path: Path) -> None:
    (block,) = blocks(section(REPOSITORY / "README.md", "Protect a service"))
    command, _, shown = block.partition("\n")
    assert shown and setup(LINE.search(command)[1], tmp_path).startswith(shown)


def test_japanese_pages_have_the_same_command_lines() -> None:
    pages = [REPOSITORY / "README.ja.md", *(DOCS / "ja").rglob("*.md")]
    japanese = [line for page in pages for line in LINE.findall(page.read_text())]
    assert sorted(japanese) == sorted(LINES)
