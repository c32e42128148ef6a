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
    """After a failure that the mutant has not caused, the hunt goes on with its corpus and the rest of its time."""
    used = 0.0
    with tempfile.TemporaryDirectory() as folder:
        while (left := int(limit - used)) > 0:
            result = Result([copy / "build/dev/bin/sim", "hunt", copy / SWARM, "--cpu", f"{left}s", "--seed", str(seed), "--threads", "1",
                             "--failures", "1", "--shrink", "0", "--json", "--corpus", folder, "-o", copy / "build/failures"], number, 2 * left + 60)
            used += result.seconds
            failures = json.loads(result.told)["failures"]
            if not failures:
                break
            if not fails_without_mutant([copy / "build/dev/bin/sim", "run", failures[0]["file"]]):
                return Find(failures[0]["check"] or failures[0]["verdict"], used)
            seed += 1000
    return Find("", used)


def by_seeds(copy: Path, number: int, seed: int, limit: int) -> Find:
    """A run that hangs looks like a sweep that has used up its time."""
    first, used = seed * 100_000, 0.0
    while (left := int(limit - used)) > 0:
        result = Result([copy / "build/dev/bin/sim", "run", copy / SWARM, "--seeds", f"{first}..{first + 20_000}", "--threads", "1", "--json"],
                        number, left)
        used += result.seconds
        if result.code in (0, -signal.SIGXCPU):
            break
        try:
            failure = json.loads(result.told)["scenarios"][0]["failures"][0]
        except ValueError:
            return Find("crash", used)
        if not fails_without_mutant([copy / "build/dev/bin/sim", "run", copy / SWARM, "--seed", str(failure["seed"])]):
            return Find(failure["check"] or "crash", used)
        first = int(failure["seed"]) + 1
    return Find("", used)


def summary(finds: list[tuple[Find, Find]], limit: int) -> str:
    lines = []
    for side, name in enumerate(("The hunt finds", "Plain seeds find")):
        found = [pair[side].seconds for pair in finds if pair[side].check]
        early = ", ".join(f"{sum(seconds <= mark for seconds in found)} within {mark} s" for mark in (10, 60) if mark < limit)
        lines.append(f"{name} {len(found)} of {len(finds)} within {limit} CPU seconds" + (f" ({early})." if early else "."))
    return "\n".join(lines)
