# SPDX-License-Identifier: GPL-2.0-or-later
"""Find the English texts that can reach a finding, and read their translations.

Each string of words in the C source counts, unless its file or its call is known to serve another
purpose. `python -m lint.messages` prints the entries that agents/ocf-aws/ja.po lacks.
"""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from lint.csource import code_of

REPOSITORY = Path(__file__).resolve().parents[2]
TRANSLATIONS = REPOSITORY / "agents/ocf-aws/ja.po"

# The command and the history have their own Japanese texts. The others write help, metadata, or only the log.
OTHER_FILES = re.compile(
    r"agents/ocf-aws/(?!notify_(delivery|sender))"
    r"|common/history/text|common/tests/|.*/(metadata|log|anonymize|http_probe)\.c"
)
# Calls whose strings go to the log, to standard output or to another program.
OTHER_CALLS = re.compile(
    r"log_\w+|xml_select\w*|\w*assert|f?printf|f?puts|fence_print|ocf_print_line|ocf_time_\w+"
    r"|str(str|cmp|ncmp|casestr|len)|text_begins_with|sscanf"
)
# In these calls, a single word is a text too.
MESSAGE_CALLS = re.compile(r"err_(set|advise|prefix|add_detail)|link_add|ocf_passed")

STRING = r'"(?:\\.|[^"\\\n])*"'
TOKEN = re.compile(
    rf"""(?P<text>{STRING}(?:\s*(?:{STRING}|[A-Z][A-Z_]+\w*\b(?!\()))*)|'(?:\\.|[^'\\])*'"""
    r"|(?P<call>\w*)\s*\(|(?P<end>\))"
)
# A description for the metadata, a text with its Japanese form beside it, or phrases to search for.
DESCRIPTION = re.compile(
    rf"(\.(short|long)desc\s*=\s*\{{?|#define \w+_EN )\s*({STRING}\s*|[A-Z_]+\b\s*)+"
    r"|\{[^{}\x80-\uffff]*[\x80-\uffff][^{}]*\}|phrases\[\] = \{[^}]*\}"
)
CONVERSION = re.compile(r"%[-#0-9.*]*(?:hh?|ll?|[zj])?[a-zA-Z]")
WORDS = re.compile(r"(?<![\w/.=-])[A-Za-z]{2,}[,:;]? (%s|\S*[a-z]{2})|%s [a-z]{2,}\b")
# XML, XPath, SQL, commands, and words that only programs read.
NOT_PROSE = re.compile(
    r"[^\x20-\x7e]|@(\w+ ?!?=|value|name)|\[@|self::|^<|\b(SELECT|FROM|WHERE|WHEN|THEN|AND|ORDER BY)\b|^(aws|cibadmin|exec|eval|nft) "
    r"|^(uid=|(Total|Expected) votes:|spot maintenance |listener nlb-|Network Interface for |# configuration file )"
    r"|^(\w+[A-Z]\w+|getifaddrs): %s$|^(free|SQLSTATE|ERROR|HTTP) %s$|^tcp, http"
)
# In shell, the texts of exit reasons, and of the variables that become the attribute db-waiting.
SHELL_MESSAGE = re.compile(
    r"""(?:\b(?:reason|advice)="|"ocf-exit-reason:|\brefuse (?:"\$OCF_\w+" )?")([^"\n]*)"""
)
SHELL_FILES = ("postgresql/hooks/*", "drbd/drbd", "remote-copy/remote-copy")
SHELL_VARIABLE = re.compile(r"\$(\w+|\{[^}]*\}|\(verb \w+\))")
VERB_MESSAGE = re.compile(
    r'\b(?:(?:fail|unchanged|echo|await|refuse|cancel_takeover) (?:"%s" )?|(?:hindrance|anyway|loss)=)'
    r'"((?:\\"|[^"\n\\])*)'
)
NO_SENTENCE = re.compile(r"^(host=|unusable:|usage:|unix_socket|drbd-secret:)")
_COMMANDS = """confine copy discard migrate rejoin release repair repair-role replace resume save-wal secure
    standby take-over"""
VERB_FILES = (
    *(f"agents/postgresql/commands/{name}.sh" for name in _COMMANDS.split()),
    "agents/postgresql/facts/instances.sh",
    *(f"agents/drbd/{name}" for name in ("mirror", "facts.sh", "drbd-secret")),
)


def c_strings(source: str) -> Iterator[tuple[str, list[str]]]:
    """Yield each string as a format with only %s, and the calls around it."""
    code = code_of(source, keep_strings=True).replace("\\\n", "\n")
    code = DESCRIPTION.sub("", code)
    around: list[str] = []
    for token in TOKEN.finditer(code):
        if token["call"] is not None:
            around.append(token["call"])
        elif token["end"]:
            around = around[:-1]
        elif token["text"]:
            pieces = re.findall(rf"{STRING}|\w+", token["text"])
            text = "".join(
                each[1:-1] if each[0] == '"' else "u" if each.startswith("PRI") else "%s"
                for each in pieces
            )
            text = text.replace('\\"', '"').replace("\\n", "\n")
            yield CONVERSION.sub("%s", text), around


def c_messages(source: str) -> Iterator[str]:
    """Yield the texts of a C file that can reach a finding."""
    for text, around in c_strings(source):
        if NOT_PROSE.search(text) or any(map(OTHER_CALLS.fullmatch, around)):
            continue
        is_message = bool(around) and MESSAGE_CALLS.fullmatch(around[-1])
        if WORDS.search(text) or (is_message and re.search(r"(?<!\S)[a-z]{3,}(?!\S)", text)):
            yield text


def shell_messages(source: str) -> Iterator[str]:
    """Yield the texts of a shell program that can reach a finding."""
    for found in SHELL_MESSAGE.findall(source):
        text = SHELL_VARIABLE.sub("%s", found).removeprefix("; ").removesuffix("; %s")
        if WORDS.search(text):
            yield text


def verb_messages(source: str) -> Iterator[str]:
    """Yield the sentences of a program whose output a command for data shows."""
    source = re.sub(r'" \\\n\s*"', " ", source).replace("\\\n", "")
    source = SHELL_VARIABLE.sub("%s", re.sub(r"\$\([^()]*\)|\$\*", "%s", source))
    for found in VERB_MESSAGE.findall(source):
        for sentence in re.split(r"\.(?: |$)", found.replace('\\"', '"')):
            if WORDS.search(sentence) and not NO_SENTENCE.search(sentence):
                yield sentence


def messages() -> dict[str, str]:
    """Return all texts that need a translation, each with a file that has it."""
    found: dict[str, str] = {}
    for path in sorted([*REPOSITORY.glob("agents/*/*.[ch]"), *REPOSITORY.glob("common/*/*.[ch]")]):
        name = str(path.relative_to(REPOSITORY))
        if not OTHER_FILES.match(name):
            found |= dict.fromkeys(c_messages(path.read_text()), name)
    for pattern in SHELL_FILES:
        for path in sorted((REPOSITORY / "agents").glob(pattern)):
            name = str(path.relative_to(REPOSITORY))
            found |= dict.fromkeys(shell_messages(path.read_text()), name)
    for name in VERB_FILES:
        found |= dict.fromkeys(verb_messages((REPOSITORY / name).read_text()), name)
    return found


class Entry(NamedTuple):
    """A translation, and the pieces from which the code joins its English text."""

    english: str
    japanese: str
    pieces: list[str]


def entries() -> list[Entry]:
    """Return the translations, without the header of their file."""
    found = []
    for block in TRANSLATIONS.read_text().split("\n\n")[1:]:
        texts = re.findall(r'^(?:#\. from|msgid|msgstr) (".*")$', block, re.MULTILINE)
        if texts:
            *pieces, english, japanese = map(json.loads, texts)
            found.append(Entry(english, japanese, pieces))
    return found


def untranslated() -> dict[str, str]:
    """Return the part of messages() that no entry covers."""
    known = {text for entry in entries() for text in (entry.english, *entry.pieces)}
    return {text: name for text, name in messages().items() if text not in known}


if __name__ == "__main__":
    for message, place in untranslated().items():
        print(f'# {place}\nmsgid {json.dumps(message)}\nmsgstr ""\n')
