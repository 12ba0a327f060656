# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes the parameter sheets of the ready configurations, and the comments in their files.

The values are those of xml/scenarios. The reasons, in both languages, are in parameter_sheets.toml.
"""

import re
import sys
import textwrap
import tomllib
import xml.etree.ElementTree as ET
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from itertools import groupby
from pathlib import Path
from typing import Any

from lab.state import REPOSITORY

SCENARIOS = REPOSITORY / "xml" / "scenarios"
PLACES = {"en": REPOSITORY / "docs", "ja": REPOSITORY / "docs" / "ja"}
SOURCE = tomllib.loads(Path(__file__).with_suffix(".toml").read_text())

_LICENCE = "SPDX-License-Identifier: GPL-2.0-or-later"
_WIDTH = 100
_LOAD = "pcs cluster cib-push {} scope=configuration"
_XML_COMMENT = re.compile(r"^ *<!--.*?-->\n", re.DOTALL | re.MULTILINE)
# `NAME VALUE;`, `NAME: VALUE` or `NAME = VALUE`, with the comment lines above it.
_LINE = re.compile(r"^(?: *#.*\n)*(( *)([\w-]+)(?: =|:)? (.*[^{;\n]);?)$", re.MULTILINE)


@dataclass(frozen=True)
class Setting:
    """A row of a sheet."""

    section: str  # a heading in SOURCE, a resource or a file
    key: str  # what the patterns of a reason are matched with
    item: str
    value: str
    element: str = ""  # the id of its XML element


@dataclass(frozen=True)
class Reason:
    """An entry of parameter_sheets.toml, whose first lines explain the fields."""

    at: str
    en: str
    ja: str
    of: str = "*"
    own: bool = False

    def text(self, language: str) -> str:
        return {"en": self.en, "ja": self.ja}[language]


REASONS = [Reason(**entry) for entry in SOURCE["reason"]]


def _matches(name: str, patterns: str) -> bool:
    """As in the shell, a wildcard does not match a slash."""
    alike = (pattern for pattern in patterns.split() if pattern.count("/") == name.count("/"))
    return any(fnmatchcase(name, pattern) for pattern in alike)


def _find_reason(name: str, key: str) -> Reason | None:
    return next((one for one in REASONS if _matches(name, one.of) and _matches(key, one.at)), None)


def reason_of(name: str, setting: Setting) -> Reason:
    """Return the reason for a setting of a configuration. Raises ValueError if there is none."""
    found = _find_reason(name, setting.key)
    if found is None:
        raise ValueError(f'{name}.xml: "{setting.key}" has no reason in parameter_sheets.toml')
    return found


def names() -> list[str]:
    """Return the names of the ready configurations."""
    return sorted(path.stem for path in SCENARIOS.glob("*.xml"))


def _source(file: str) -> Path:
    if file == "postgresql-node.sh":
        return REPOSITORY / "agents" / "programs" / "postgresql" / "set-up.sh"
    return SCENARIOS / file


def _about(name: str) -> dict[str, Any]:
    for pattern, found in SOURCE["configuration"].items():
        if _matches(name, pattern):
            return found
    raise ValueError(f"{name}.xml has no section [configuration] in parameter_sheets.toml")


# --- settings ------------------------------------------------------------------------------------


def _words(element: ET.Element, *skipped: str) -> str:
    """Return the attributes of an element and of all below it, in one line."""
    if element.tag == "nvpair":
        return f"{element.get('name')}={element.get('value')}"
    if element.tag == "expression":
        return " ".join(filter(None, map(element.get, ("attribute", "operation", "value"))))
    own = [f"{key}={value}" for key, value in element.items() if key not in ("id", *skipped)]
    return " ".join(filter(None, [*own, ", ".join(map(_words, element))]))


def _pairs(section: str, owner: str, group: ET.Element) -> Iterator[Setting]:
    conditions = "".join(f" ({_words(each)})" for each in group.iterfind("rule/expression"))
    for pair in group.iterfind("nvpair"):
        name, value = pair.attrib["name"], pair.attrib["value"]
        yield Setting(section, f"{owner}/{name}", name + conditions, value, pair.attrib["id"])


def _resource(resource: ET.Element) -> Iterator[Setting]:
    name = resource.attrib["id"]
    members = [child for child in resource if child.tag in ("primitive", "group")]
    agent = ":".join(filter(None, map(resource.get, ("class", "provider", "type"))))
    value = agent or " ".join(member.attrib["id"] for member in members)
    yield Setting(name, name, resource.tag, value, name)
    for child in resource:
        if child.tag.endswith("_attributes"):
            yield from _pairs(name, name, child)
        for op in child.iterfind("op"):
            action, value = op.attrib["name"], _words(op, "name").replace("interval=0s ", "")
            yield Setting(name, f"{name}/{action}", f"op {action}", value, op.attrib["id"])
    for member in members:
        yield from _resource(member)


def settings(cib: str) -> Iterator[Setting]:
    """Yield all settings of a CIB in their order. Raises ValueError for an unknown section."""
    for section in ET.fromstring(cib).iterfind("configuration/*"):
        for child in section:
            name = child.attrib["id"]
            match section.tag:
                case "crm_config" | "rsc_defaults":
                    yield from _pairs(section.tag, section.tag, child)
                case "nodes":
                    value = f"nodeid={name} {_words(child, 'uname')}".strip()
                    yield Setting("nodes", "nodes/node", child.attrib["uname"], value, name)
                case "resources":
                    yield from _resource(child)
                case "constraints" | "fencing-topology" | "alerts":
                    value = f"{child.tag} {_words(child)}"
                    yield Setting(section.tag, f"{section.tag}/{name}", name, value, name)
                case _:
                    raise ValueError(f"the sheets cannot show the section <{section.tag}>")


def all_settings(name: str) -> Iterator[Setting]:
    """Yield the settings of a configuration's CIB, and those of its other files that have a reason."""
    yield from settings((SCENARIOS / f"{name}.xml").read_text())
    for file in _about(name).get("files", []):
        for _line, _indent, item, value in _LINE.findall(_source(file).read_text()):
            if _find_reason(name, f"{file}:{item}"):
                yield Setting(file, f"{file}:{item}", item, value)


# --- comments ------------------------------------------------------------------------------------


def _lines(english: str, japanese: str, indent: int) -> list[str]:
    """Return a text in both languages as lines. Japanese has one sentence per line."""
    wrapped = textwrap.wrap(english, _WIDTH - indent, break_on_hyphens=False)
    return [*wrapped, *re.findall("[^。]+。?", japanese)]


def _comment(reason: Reason, indent: int) -> list[str]:
    marks = ("own: ", "要変更: ") if reason.own else ("", "")
    return _lines(marks[0] + reason.en, marks[1] + reason.ja, indent)


def _xml_comment(lines: list[str], indent: str) -> str:
    text = "\n".join(f"{indent}     {line}".rstrip() for line in lines).lstrip()
    return f"{indent}<!-- {text} -->\n"


def _xml_header(name: str) -> str:
    about = _about(name)
    lines = [_LICENCE]
    for texts in (about["title"], about.get("note"), SOURCE["header"]):
        if texts:
            english, japanese = (texts[one].format(name=name, page=about["page"]) for one in PLACES)
            lines += ["", *_lines(english, japanese, indent=5)]
    return _xml_comment([*lines, "", "    " + about.get("load", _LOAD).format(f"{name}.xml")], "")


def commented_cib(name: str) -> str:
    """Return the XML file of a configuration with new comments.

    A reason stands where it first applies. One for own values stands before each run of them.
    """
    text = _XML_COMMENT.sub("", (SCENARIOS / f"{name}.xml").read_text())
    given: list[Reason] = []
    for setting in settings(text):
        reason = reason_of(name, setting)
        if reason not in (given[-1:] if reason.own else given):
            (found,) = re.finditer(rf'^( *)<[\w-]+ id="{setting.element}"', text, re.MULTILINE)
            comment = _xml_comment(_comment(reason, len(found[1]) + 5), found[1])
            text = text[: found.start()] + comment + text[found.start() :]
        given.append(reason)
    declaration, _, rest = text.partition("\n")
    return f"{declaration}\n{_xml_header(name)}{rest}"


def commented_file(file: str) -> str:
    """Return another file of a configuration, with a new comment above each setting with a reason."""
    given: list[Reason] = []

    def replace(found: re.Match[str]) -> str:
        line, indent, item, _value = found.groups()
        # Several configurations may share the file.
        reason = next((one for one in REASONS if _matches(f"{file}:{item}", one.at)), None)
        if reason is None:
            return found[0]
        lines = [] if reason in given[-1:] else _comment(reason, len(indent) + 2)
        given.append(reason)
        # A shell would run what stands between backticks in a here-document.
        return "".join(f"{indent}# {each}\n" for each in lines).replace("`", "") + line

    return _LINE.sub(replace, _source(file).read_text())


# --- pages ---------------------------------------------------------------------------------------


def sheet(name: str, language: str) -> str:
    """Return the parameter sheet of a configuration."""
    words, about = SOURCE["words"][language], _about(name)
    opening = words["sheet"].format(name=name, title=about["title"][language], page=about["page"])
    lines = [f"<!-- {_LICENCE} -->", opening.rstrip()]
    for section, rows in groupby(all_settings(name), lambda setting: setting.section):
        other = section if section in about.get("files", []) else words["resource"].format(section)
        lines += ["", f"## {words['headings'].get(section, other)}", ""]
        lines += [words["columns"], "|---|---|---|"]
        above = None
        for row in rows:
            reason = reason_of(name, row)
            text = words["as_above"] if reason == above else reason.text(language)
            mark = words["own"] if reason.own else ""
            lines.append(f"| `{row.item}` | `{row.value}` | {mark}{text} |")
            above = reason
    return "\n".join(lines) + "\n"


def index(language: str) -> str:
    """Return the page that lists all sheets."""
    lines = [f"<!-- {_LICENCE} -->", SOURCE["words"][language]["index"].rstrip()]
    for pattern, about in SOURCE["configuration"].items():
        links = [f"[{name}](sheets/{name}.md)" for name in names() if _matches(name, pattern)]
        lines.append(f"| {', '.join(links)} | {about['title'][language]} |")
    return "\n".join(lines) + "\n"


def outputs() -> dict[Path, str]:
    """Return the contents of all files that this program writes."""
    found = {place / "sheets.md": index(language) for language, place in PLACES.items()}
    for name in names():
        found[SCENARIOS / f"{name}.xml"] = commented_cib(name)
        for file in _about(name).get("files", []):
            found[_source(file)] = commented_file(file)
        for language, place in PLACES.items():
            found[place / "sheets" / f"{name}.md"] = sheet(name, language)
    return found


def main() -> int:
    """Write all sheets and comments."""
    for path, text in outputs().items():
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
    return 0


if __name__ == "__main__":
    sys.exit(main())
