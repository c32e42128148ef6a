"""Gives `sim hunt` and plain seeds the same swarms and the same CPU time for one mutant."""
import itertools
import json
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from tree_copy import MAIN_SWARM, Result, seed_command, swarms_in, verdict_of

HANG_SECONDS = 30  # as in a hunt
VACUOUS = 12  # an exit code of `sim`


@dataclass
class Find:
    check: str  # empty if the time has run out
    seconds: float

    def __str__(self) -> str:
        return f"{self.check} after {self.seconds:.0f} s" if self.check else "not found"


def fails_without_mutant(command: Sequence[str | Path]) -> bool:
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
            result = Result([copy / "build/dev/bin/sim", "hunt", *swarms_in(copy), "--cpu", f"{left}s", "--seed", str(seed), "--threads", "1",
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
    """The main swarm finds the most, so it gets two runs of three. The other swarms take turns."""
    main = [swarm for swarm in swarms_in(copy) if swarm.stem == MAIN_SWARM]
    turns = [swarm for other in swarms_in(copy) if other not in main for swarm in (*main, *main, other)]
    used = 0.0
    for run, swarm in enumerate(itertools.cycle(turns), seed * 100_000):
        command = seed_command(copy, swarm, run)
        result = Result(command, number, HANG_SECONDS)
        used += result.seconds
        if used > limit:
            break
        if (failure := verdict_of(result)[0]) and not fails_without_mutant(command):
            return Find(failure, used)
    return Find("", used)


def summary(finds: list[tuple[Find, Find]], limit: int) -> str:
    lines = []
    for side, name in enumerate(("The hunt finds", "Plain seeds find")):
        found = [pair[side].seconds for pair in finds if pair[side].check]
        early = ", ".join(f"{sum(seconds <= mark for seconds in found)} within {mark} s" for mark in (10, 60) if mark < limit)
        lines.append(f"{name} {len(found)} of {len(finds)} within {limit} CPU seconds" + (f" ({early})." if early else "."))
    return "\n".join(lines)
