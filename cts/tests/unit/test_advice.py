# SPDX-License-Identifier: GPL-2.0-or-later
"""No page, remedy or message sends the operator to an internal program, or to `find -delete`."""

import re

import pytest
from lab.state import REPOSITORY

INTERNAL = re.compile(
    r"/usr/libexec/ocf-aws/(postgresql|mirror|watchdog|drbd-secret|import) [\w{%]|\bfind .* -delete"
)
IN_MESSAGE = re.compile(r"\b([Rr]un|with|cancel)\b[^\"]*(: /usr/libexec|: \$0 )")


def lines(pattern: re.Pattern[str], files: str) -> list[str]:
    paths = [path for path in REPOSITORY.glob(files) if path.is_file()]
    assert paths
    return [
        f"{path.name}: {line}"
        for path in paths
        for line in path.read_text().splitlines()
        if pattern.search(line)
    ]


@pytest.mark.parametrize(
    "files",
    [
        "*.md",
        "docs/**/*.md",
        "common/findings/catalogue/*",
        "common/check/*.c",
        "common/findings/*.c",
        "common/cluster/failed_operation.c",
        "agents/ocf-aws/*.*",
        "agents/ocf-aws/*/*.[ch]",
    ],
)
def test_text_names_no_internal_command(files: str) -> None:
    assert lines(INTERNAL, files) == []


@pytest.mark.parametrize("files", ["agents/postgresql/**/*", "agents/drbd/*", "agents/steps/*"])
def test_program_does_not_recommend_its_path(files: str) -> None:
    assert lines(IN_MESSAGE, files) == []
