"""The list in surface.tsv, and the page docs/reference/compatibility.md that is made from it.

Run as a program, it writes the page anew."""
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

Every endpoint, command, configuration key and metric of Nomad, and what Drover does with it. Drover's own additions
are listed too. [Drover and Nomad](nomad.md) says where the behaviour differs.

| State | Meaning |
|---|---|
| works | It is offered. A note names what is missing of it |
| refused | It is not offered. Endpoints and commands say so, a warning or an error names a key, a metric is absent |
| Enterprise | The same, and only Nomad Enterprise has it |

This page is made from `tests/compatibility/surface.tsv`, whose rows a test tries against the program.
"""


def rows(kind=None):
    lines = (HERE / "surface.tsv").read_text().splitlines()[1:]
    found = [Row(*(line.split("\t") + [""] * 5)[:5]) for line in lines]
    return [row for row in found if kind in (None, row.kind)]


def group_of(row):
    """Neighbouring rows of one group share a line of the page, if they have the same state and note."""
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
