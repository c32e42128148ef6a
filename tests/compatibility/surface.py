"""Reads surface.tsv and generates docs/reference/compatibility.md from it.

Run this file as a program to regenerate the page."""
import collections
import itertools
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
PAGE = ROOT / "docs/reference/compatibility.md"
STATES = ("works", "refused", "Enterprise")
TITLES = {"endpoint": "Endpoints", "command": "Commands", "key": "Configuration keys", "metric": "Metrics"}

Row = collections.namedtuple("Row", "kind name state probe note")

INTRODUCTION = """# Compatibility with Nomad

This page lists every endpoint, command, configuration key and metric of Nomad, and whether Drover supports it. It also
lists Drover's own additions. [Coming from Nomad](nomad.md) describes the differences in behaviour.

| State | Meaning |
|---|---|
| works | Supported. The note describes any limitation |
| refused | Not supported. An endpoint or command returns an error, a key causes a warning or an error, and a metric is absent |
| Enterprise | Not supported, and part of Nomad Enterprise only |

This page is generated from `tests/compatibility/surface.tsv`.
"""


def rows(kind=None):
    lines = (HERE / "surface.tsv").read_text().splitlines()[1:]
    found = [Row(*(line.split("\t") + [""] * 5)[:5]) for line in lines]
    return [row for row in found if kind in (None, row.kind)]


def group_of(row):
    """Returns the row's group. Adjacent rows with the same group, state and note share a line of the page."""
    if row.kind == "endpoint":
        return "/".join(row.name.split()[1].split("/")[:4 if "/client/" in row.name else 3])
    if row.kind == "command":
        return row.name.split()[0]
    return row.name.partition('"')[0].rpartition(".")[0]


def page():
    lines = [INTRODUCTION, "| | " + " | ".join(STATES) + " |", "|---|---|---|---|"]
    for kind, title in TITLES.items():
        counts = collections.Counter(row.state for row in rows(kind))
        link = f"[{title}](#{title.lower().replace(' ', '-')})"
        lines.append(f"| {link} | " + " | ".join(str(counts[state]) for state in STATES) + " |")
    for kind, title in TITLES.items():
        lines += ["", f"## {title}", "", "| Name | State | Note |", "|---|---|---|"]
        for (_, state, note), same in itertools.groupby(rows(kind), lambda row: (group_of(row), row.state, row.note)):
            names = ", ".join(f"`{row.name}`" for row in same)
            lines.append(f"| {names} | {state} | {note} |")
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    PAGE.write_text(page())
