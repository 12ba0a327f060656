# SPDX-License-Identifier: GPL-2.0-or-later
"""Writes the report, as text and as one HTML page without other files."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import astuple
from html import escape

from acceptance import language
from acceptance.language import tr
from acceptance.results import Outage, Result, Run, Verdict

_STYLE = """
body { font: 14px/1.45 system-ui, sans-serif; color: #1a1a1a; max-width: 1080px; margin: 2em auto;
       padding: 0 1em; print-color-adjust: exact; -webkit-print-color-adjust: exact }
h1 { font-size: 1.6em; margin-bottom: .2em } h2 { font-size: 1.15em; margin-top: 1.6em }
table { border-collapse: collapse; width: 100% }
tbody { break-inside: avoid; border-bottom: 1px solid #ccc } th { background: #f1f1f1; white-space: nowrap }
th, td { padding: .3em .5em; text-align: left; vertical-align: top } td:has(.verdict) { width: 5em }
.notes { color: #555; font-size: .88em; padding-top: 0; overflow-wrap: anywhere }
code { overflow-wrap: anywhere } .number { text-align: right; white-space: nowrap }
.verdict { color: #fff; border-radius: 3px; padding: .1em .5em; white-space: nowrap }
.PASSED { background: #1b7837 } .WARNING { background: #9a6700 } .FAILED { background: #b2182b }
.SKIPPED { background: #6e6e6e } .bar { display: flex; width: 110px; height: 1.2em }
.key { display: inline-block; width: .7em; height: .7em; margin-right: .3em }
.part0 { background: #4477aa } .part1 { background: #ee7733 } .part2 { background: #66ccee }
.part3 { background: #aa3377 } @page { size: A4 landscape } @media print { body { font-size: 11px } }
"""


def _parts() -> list[str]:
    return [tr("detection"), tr("fencing"), tr("takeover"), tr("service")]


def _title(run: Run) -> str:
    return tr("Acceptance test of the cluster {name}", name=run.cluster)


def _summary(run: Run) -> list[str]:
    counts = Counter(one.verdict for one in (*run.checks, *run.cases))
    found = [", ".join(f"{verdict.word}: {counts[verdict]}" for verdict in sorted(counts))]
    if run.aborted:
        found.append(tr("The test has ended early: {reason}", reason=run.aborted))
    elif run.cases:
        found.append(tr("The cluster was healthy at the end, with its configuration unchanged."))
    if run.left_out:
        found.append(tr("Cases that were not selected: {names}", names=", ".join(run.left_out)))
    if not run.cases:
        found.append(tr("Nothing was broken, so this report does not show that failover works."))
    return found


def _date(run: Run) -> str:
    return run.began.isoformat(" ", "seconds")


# --- text ----------------------------------------------------------------------------------------


def _outage(outage: Outage) -> str:
    text = tr("no answer for {seconds:.1f} s", seconds=outage.total)
    parts = ", ".join(f"{name} {part:.1f}" for name, part in zip(_parts(), astuple(outage)))
    return f"{text} ({parts})" if outage.total else text


def lines(result: Result) -> list[str]:
    details = [_outage(result.outage)] if result.outage else []
    return [f"{result.verdict.word}: {result.title}", *(f"    {x}" for x in details + result.notes)]


def text(run: Run) -> str:
    sections = {
        _title(run): [f"{_date(run)}: {run.conclusion}", *_summary(run), run.command],
        tr("Cases"): [line for one in run.cases for line in lines(one)],
        tr("Checks"): [line for one in run.checks for line in lines(one)],
        tr("Measurements"): [f"{what}: {value}" for what, value in run.measurements],
        tr("Nodes"): [", ".join(row.values()) for row in run.nodes],
    }
    return "\n".join(
        "\n".join([f"== {title}", *content, ""]) for title, content in sections.items() if content
    )


# --- HTML ----------------------------------------------------------------------------------------


def _table(title: str, heads: Iterable[str], entries: Iterable[str]) -> str:
    """Heads are HTML, and each entry is one or two rows of HTML."""
    body = "".join(f"<tbody>{entry}</tbody>\n" for entry in entries)
    head = "".join(f"<th>{head}</th>" for head in heads)
    return (
        f"<h2>{escape(title)}</h2>\n<table><thead><tr>{head}</tr></thead>\n{body}</table>\n"
        if body
        else ""
    )


def _row(texts: Iterable[str]) -> str:
    return "<tr>" + "".join(f"<td>{escape(text)}</td>" for text in texts) + "</tr>"


def _badge(verdict: Verdict, words: str = "") -> str:
    return f'<span class="verdict {verdict.name}">{escape(words or verdict.word)}</span>'


def _entry(result: Result, cells: Iterable[str] = ()) -> str:
    """Return the row of a result with more cells of HTML, and below it a row with its notes."""
    row = [f"<td>{_badge(result.verdict)}</td>", f"<td>{escape(result.title)}</td>", *cells]
    promise = [tr("Expected: {promise}", promise=result.promise)] if result.promise else []
    notes = "<br>".join(map(escape, promise + result.notes))
    below = f'<tr><td></td><td class="notes" colspan="{len(row) - 1}">{notes}</td></tr>'
    return f"<tr>{''.join(row)}</tr>{below if notes else ''}"


def _times(result: Result, longest_s: float) -> list[str]:
    cells = [f"<td>{result.began:%H:%M:%S}</td>"]
    if result.outage is None:
        return [*cells, *["<td></td>"] * 6]
    parts = astuple(result.outage)
    cells.append(f'<td class="number"><b>{result.outage.total:.1f}</b></td>')
    cells += [f'<td class="number">{f"{part:.1f}" if part else ""}</td>' for part in parts]
    bar = "".join(
        f'<span class="part{number}" style="width: {100 * part / longest_s:.1f}%"></span>'
        for number, part in enumerate(parts)
    )
    return [*cells, f'<td><div class="bar">{bar}</div></td>']


def page(run: Run) -> str:
    longest_s = max([1.0, *(one.outage.total for one in run.cases if one.outage)])
    keys = [
        f'<span class="number"><span class="key part{number}"></span>{escape(name)}</span>'
        for number, name in enumerate(_parts())
    ]
    heads = [tr("verdict"), tr("case"), tr("began"), tr("outage (s)"), *keys, ""]
    summary = "".join(f"<br>{escape(line)}" for line in _summary(run))
    colour = run.verdict if run.is_complete or run.verdict > Verdict.PASSED else Verdict.SKIPPED
    tables = [
        _table(tr("Cases"), heads, (_entry(one, _times(one, longest_s)) for one in run.cases)),
        _table(tr("Checks"), [tr("verdict"), tr("check")], map(_entry, run.checks)),
        _table(tr("Measurements"), [tr("what"), tr("value")], map(_row, run.measurements)),
        _table(
            tr("Nodes"), run.nodes[0] if run.nodes else [], (_row(x.values()) for x in run.nodes)
        ),
    ]
    return f"""<!DOCTYPE html>
<html lang="{language.current}"><meta charset="utf-8"><title>{escape(_title(run))}</title>
<style>{_STYLE}</style>
<h1>{escape(_title(run))}</h1>
<p>{_badge(colour, run.conclusion)} {_date(run)}{summary}</p>
<p><code>{escape(run.command)}</code></p>
{"".join(tables)}</html>
"""
