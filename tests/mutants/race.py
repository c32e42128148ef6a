"""Gives `sim hunt` and plain seeds of the swarm of everything the same CPU time for one mutant."""
import json
import signal
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from tree_copy import Result

SWARM = "scenarios/swarm-of-everything.yaml"
VACUOUS = 12  # an exit code of `sim`


@dataclass
class Find:
    check: str  # empty if the time has run out
    seconds: float

    def __str__(self) -> str:
        return f"{self.check} after {self.seconds:.0f} s" if self.check else "not found"


def fails_without_mutant(command: list[str | Path]) -> bool:
    """Such a failure is no find. It is a fault of the engine or of a check, so it is printed."""
    result = Result(command, -1, 120)
    if result.code not in (0, VACUOUS):
        print(f"this also fails without a mutant:\n{result.told}", file=sys.stderr)
    return result.code not in (0, VACUOUS)


def by_hunt(copy: Path, number: int, seed: int, limit: int) -> Find:
    with tempfile.TemporaryDirectory() as folder:
        result = Result([copy / "build/dev/bin/sim", "hunt", copy / SWARM, "--cpu", f"{limit}s", "--seed", str(seed), "--threads", "1",
                         "--failures", "1", "--shrink", "0", "--json", "--corpus", folder, "-o", copy / "build/failures"], number, 2 * limit + 60)
        failures = json.loads(result.told)["failures"]
        if failures and fails_without_mutant([copy / "build/dev/bin/sim", "run", failures[0]["file"]]):
            return Find("", result.seconds)
    return Find(failures[0]["check"] or failures[0]["verdict"] if failures else "", result.seconds)


def by_seeds(copy: Path, number: int, seed: int, limit: int) -> Find:
    """A run that hangs looks like a sweep that has used up its time."""
    first = seed * 100_000
    result = Result([copy / "build/dev/bin/sim", "run", copy / SWARM, "--seeds", f"{first}..{first + 20_000}", "--threads", "1", "--json"],
                    number, limit)
    if result.code in (0, -signal.SIGXCPU):
        return Find("", result.seconds)
    try:
        failure = json.loads(result.told)["scenarios"][0]["failures"][0]
    except ValueError:
        return Find("crash", result.seconds)
    if fails_without_mutant([copy / "build/dev/bin/sim", "run", copy / SWARM, "--seed", str(failure["seed"])]):
        return Find("", result.seconds)
    return Find(failure["check"] or "crash", result.seconds)


def summary(finds: list[tuple[Find, Find]], limit: int) -> str:
    lines = []
    for side, name in enumerate(("The hunt finds", "Plain seeds find")):
        found = [pair[side].seconds for pair in finds if pair[side].check]
        early = ", ".join(f"{sum(seconds <= mark for seconds in found)} within {mark} s" for mark in (10, 60) if mark < limit)
        lines.append(f"{name} {len(found)} of {len(finds)} within {limit} CPU seconds" + (f" ({early})." if early else "."))
    return "\n".join(lines)
