# SPDX-License-Identifier: GPL-2.0-or-later
"""README and docs/ say of each parameter what the agent's metadata says, in both languages alike.

`python cts/tests/unit/test_readme.py` writes the tables of parameters anew from the metadata.
"""

import json
import re
from pathlib import Path

import pytest
from harness.agent_metadata import WITHOUT_POLICY, metadata
from harness.ec2 import actions_of
from harness.pages import anchors, blocks, section, user_pages
from lab.state import REPOSITORY

# Fence agents have metadata of another kind, and pages of their own. The command has none.
AGENTS = sorted(
    path.name
    for path in (REPOSITORY / "agents").iterdir()
    if not path.name.startswith("fence_") and path.name not in ("ocf-aws", "programs")
)
PARAMETER_ROW = re.compile(r"\| `([a-z0-9_]+)` \|")
# Where the pages of a language are, and its first page.
PLACES = {"en": "docs", "ja": "docs/ja"}
FIRST = {"en": "README.md", "ja": "README.ja.md"}
LANGUAGES = tuple(PLACES)
PARAMETERS = {"en": "Parameters", "ja": "パラメーター"}
SHARED = {"en": "Shared parameters", "ja": "共通パラメーター"}
FIGURES = {"en": "Figures", "ja": "測定値"}
IAM = {"en": "IAM policies", "ja": "IAM ポリシー"}


def pages(language: str) -> dict[str, Path]:
    """The pages of a language, by a name that is the same in all of them."""
    place = REPOSITORY / PLACES[language]
    others = user_pages(PLACES[language])
    return {"README": REPOSITORY / FIRST[language]} | {
        str(path.relative_to(place)): path for path in others
    }


PAGES = sorted(pages("en").keys() | pages("ja").keys())
FILES = [path for language in LANGUAGES for path in pages(language).values()]

in_each_language = pytest.mark.parametrize("language", LANGUAGES)
of_each_agent = pytest.mark.parametrize("agent", AGENTS)
on_each_page = pytest.mark.parametrize(
    "page", FILES, ids=[str(path.relative_to(REPOSITORY)) for path in FILES]
)


def agent_page(agent: str, language: str) -> Path:
    return pages(language)[f"reference/{agent}.md"]


def parameter_rows(agent: str, language: str) -> dict[str, str]:
    """The rows of the tables by parameter, from the metadata."""
    rows = {}
    for parameter in metadata(agent).iter("parameter"):
        default = parameter.find("content").get("default")
        required = {"en": "required", "ja": "必須"}[language]
        shown = f"`{default}`" if default is not None else ""
        if parameter.get("required") == "1":
            shown = required
        # The table has a column for what the text of the metadata ends with.
        ending = {"en": f" Default: {default}.", "ja": f"既定値: {default}。"}[language]
        text = parameter.find(f"longdesc[@lang='{language}']").text.removesuffix(ending)
        name = parameter.get("name")
        rows[name] = f"| `{name}` | {shown} | {text} |"
    return rows


def table(page: Path, title: str) -> dict[str, str]:
    """The rows of the parameters in a section of a page; each parameter has one."""
    rows = [line for line in section(page, title).splitlines() if PARAMETER_ROW.match(line)]
    by_parameter = {PARAMETER_ROW.match(row)[1]: row for row in rows}
    assert len(by_parameter) == len(rows)
    return by_parameter


def own_table(agent: str, language: str) -> dict[str, str]:
    return table(agent_page(agent, language), PARAMETERS[language])


def shared_table(language: str) -> dict[str, str]:
    return table(pages(language)["reference/parameters.md"], SHARED[language])


def commands(page: Path) -> list[str]:
    """The blocks of commands in a page, without what comments say."""
    return blocks(page.read_text())


@of_each_agent
def test_each_parameter_is_described_in_both_languages(agent: str) -> None:
    """A row without a text compiles, and its element is missing from the metadata."""
    lacking = [
        f"{parameter.get('name')}: {kind} in {language}"
        for parameter in metadata(agent).iter("parameter")
        for kind in ("shortdesc", "longdesc")
        for language in LANGUAGES
        if not parameter.findtext(f"{kind}[@lang='{language}']")
    ]
    assert lacking == []


@in_each_language
@of_each_agent
def test_each_parameter_is_in_one_table_as_the_metadata_says(agent: str, language: str) -> None:
    own = own_table(agent, language)
    shared = shared_table(language)
    wanted = parameter_rows(agent, language)
    assert own.keys() & shared.keys() == set()
    assert own == {what: row for what, row in wanted.items() if what not in shared}
    assert {what: row for what, row in shared.items() if what in wanted} == {
        what: row for what, row in wanted.items() if what in shared
    }


@in_each_language
def test_tables_of_parameters_stand_once(language: str) -> None:
    """No other page, and no other section, has a copy that would have to be kept up."""
    rows = {row for agent in AGENTS for row in parameter_rows(agent, language).values()}
    lines = [line for page in pages(language).values() for line in page.read_text().splitlines()]
    found = [line for line in lines if line in rows]
    own = sum(len(own_table(agent, language)) for agent in AGENTS)
    assert len(found) == own + len(shared_table(language))


@in_each_language
def test_shared_parameters_are_those_of_several_agents(language: str) -> None:
    """What one agent has alone belongs to its own table, and to no other."""
    have = [parameter_rows(agent, language) for agent in AGENTS]
    lonely = [what for what in shared_table(language) if sum(what in rows for rows in have) < 2]
    assert lonely == []


@in_each_language
@of_each_agent
def test_each_agent_is_in_the_table_of_agents_and_has_an_example(agent: str, language: str) -> None:
    page = agent_page(agent, language)
    link = f"| [{agent}]({page.relative_to(REPOSITORY)}) |"
    assert link in pages(language)["README"].read_text()
    assert f"# {agent}" in page.read_text().splitlines()
    assert any(f"ocf:aws:{agent} " in block for block in commands(page))


@in_each_language
@pytest.mark.parametrize("agent", [name for name in AGENTS if name not in WITHOUT_POLICY])
def test_policy_is_linked_with_all_its_actions(agent: str, language: str) -> None:
    policy = f"xml/iam/{agent}.json"
    allowed = set(actions_of(json.loads((REPOSITORY / policy).read_text())))
    lines = section(pages(language)["reference/security.md"], IAM[language]).splitlines()
    (row,) = [line for line in lines if policy in line]
    assert set(re.findall(r"`([a-z0-9]+:[A-Za-z0-9]+)`", row)) == allowed


@in_each_language
@of_each_agent
def test_recommended_timeouts_are_those_of_the_metadata(agent: str, language: str) -> None:
    title = {"en": "Recommended timeouts", "ja": "推奨タイムアウト"}[language]
    lines = section(pages(language)["reference/parameters.md"], title).splitlines()
    (row,) = [line for line in lines if f"`{agent}`" in line]
    start, stop, monitor = (
        metadata(agent).find(f".//action[@name='{name}']") for name in ("start", "stop", "monitor")
    )
    times = [start.get("timeout"), stop.get("timeout"), *map(monitor.get, ("interval", "timeout"))]
    assert re.findall(r"`(\d+s)`", row) == times


def test_each_page_is_there_in_both_languages() -> None:
    english, japanese = map(pages, LANGUAGES)
    assert english.keys() == japanese.keys()


@pytest.mark.parametrize("name", PAGES)
def test_commands_are_the_same_in_both_languages(name: str) -> None:
    english, japanese = (commands(pages(language)[name]) for language in LANGUAGES)
    assert english == japanese


@in_each_language
def test_each_page_is_linked_from_the_first(language: str) -> None:
    first = pages(language)["README"]
    linked = {first.parent / target for target in re.findall(r"\]\(([^)#:]+)", first.read_text())}
    assert [name for name, page in pages(language).items() if page not in linked | {first}] == []


@on_each_page
def test_links_lead_to_files_and_headings(page: Path) -> None:
    links = re.findall(r"\]\(([^)#:]*)(?:#([^)]+))?\)", page.read_text())
    assert links != []
    broken = []
    for target, heading in links:
        file = page.parent / target if target else page
        if not file.exists() or (heading and heading not in anchors(file)):
            broken.append(f"{target}#{heading}")
    assert broken == []


@in_each_language
def test_figures_of_the_first_page_are_those_of_the_measurements(language: str) -> None:
    """The first page shows a few of them, each as the page of measurements begins it."""
    first = pages(language)["README"]
    measured = pages(language)["measurements.md"].read_text()
    rows = [line for line in section(first, FIGURES[language]).splitlines() if "`make " in line]
    assert rows != []
    figures = [re.split(r" ?\| ?", row)[2] for row in rows]
    assert [figure for figure in figures if f"| {figure}" not in measured] == []


def write_tables() -> None:
    """Write the tables of parameters anew from the metadata."""
    for language in LANGUAGES:
        have = {agent: parameter_rows(agent, language) for agent in AGENTS}
        every = {name: row for rows in have.values() for name, row in rows.items()}
        shared = shared_table(language)
        # Each table as its page, its title and its rows.
        common = [every[name] for name in shared if name in every]
        tables = [(pages(language)["reference/parameters.md"], SHARED[language], common)]
        for agent, rows in have.items():
            own = [row for name, row in rows.items() if name not in shared]
            tables.append((agent_page(agent, language), PARAMETERS[language], own))
        for page, title, rows in tables:
            text = page.read_text()
            before, heading, after = text.partition(f"\n## {title}\n")
            head, rule, rest = after.partition("|---|---|---|\n")
            rest = re.sub(r"\A(\|.*\n)*", "", rest)
            table_text = "".join(f"{row}\n" for row in rows)
            page.write_text(before + heading + head + rule + table_text + rest)


if __name__ == "__main__":
    write_tables()
