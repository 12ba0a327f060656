# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes the tables of keys in reference/file.md, in both languages, from `ocf-aws schema`."""

import json
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.state import BUILD, REPOSITORY

type Key = dict[str, Any]


@dataclass(frozen=True)
class Language:
    locale: str
    page: Path
    title: str  # of the last section, which this program writes
    head: str
    head_of_choices: str
    both_places: str


LANGUAGES = (
    Language(
        "C",
        REPOSITORY / "docs/reference/file.md",
        "Keys",
        "| key | below | value | meaning |",
        "| `{name}` | meaning |",
        "both",
    ),
    Language(
        "ja_JP.UTF-8",
        REPOSITORY / "docs/ja/reference/file.md",
        "キーの一覧",
        "| キー | 記述場所 | 値 | 説明 |",
        "| `{name}` | 説明 |",
        "両方",
    ),
)


def keys(language: Language) -> tuple[dict[str, Key], dict[str, Key]]:
    """Return the keys of a service without `resources`, and those of the cluster."""
    printed = subprocess.run(
        [BUILD / "bin/ocf-aws", "schema"],
        env={"LANG": language.locale},
        capture_output=True,
        check=True,
    )
    sections = json.loads(printed.stdout)["properties"]
    of_service = sections["services"]["additionalProperties"]["properties"]
    del of_service["resources"]
    return of_service, sections["cluster"]["properties"]


def _row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"


def _value(key: Key) -> str:
    # The argument shows the form of a list or a mapping. `x-allowed` describes one of its values.
    argument = key.get("x-argument") or ""
    return f"`{argument}`: {key['x-allowed']}" if argument.endswith("...") else key["x-allowed"]


def _choices(language: Language, name: str, key: Key) -> str:
    rows = "".join(_row(f"`{choice}`", text) for choice, text in key["x-choices"].items())
    return f"\n{language.head_of_choices.format(name=name)}\n|---|---|\n{rows}"


def tables(language: Language) -> str:
    """Return a heading and a table for each topic, and a table for each key that has choices."""
    of_service, of_cluster = keys(language)
    topics: dict[str, dict[str, Key]] = {}
    for name, key in (of_service | of_cluster).items():
        topics.setdefault(key["x-topic"], {})[name] = key
    text = ""
    for topic, members in topics.items():
        text += f"\n### {topic}\n\n{language.head}\n|---|---|---|---|\n"
        for name, key in members.items():
            place = "`services`" if name in of_service else "`cluster`"
            if name in of_service and name in of_cluster:
                place = language.both_places
            text += _row(f"`{name}`", place, _value(key), key["description"])
        for name, key in members.items():
            if "x-choices" in key:
                text += _choices(language, name, key)
    return text


def with_tables(language: Language) -> str:
    """Return a page with new tables. Raises ValueError if it lacks their section."""
    before, heading, after = language.page.read_text().partition(f"\n## {language.title}\n")
    if not heading or "\n## " in after:
        raise ValueError(f'{language.page} does not end with the section "## {language.title}"')
    return before + heading + after.partition("\n### ")[0] + tables(language)


def main() -> int:
    """Write the tables of both languages."""
    for language in LANGUAGES:
        language.page.write_text(with_tables(language))
    return 0


if __name__ == "__main__":
    sys.exit(main())
