"""Counts the seconds that a job is short, and finds the guarantee that explains each of them.

The rules are those of `sim downtime`, which docs/simulator/upgrade-proof.md describes.
"""
from collections import Counter
from dataclasses import dataclass, field
from typing import NamedTuple

from script import MIN_HEALTHY_SECONDS, POSTSTOP_ATTEMPTS, ROUND_SECONDS, Sequence

TOLERANCE_SECONDS = 5
TICK = 0.1
HANDOVER_SECONDS = 2  # from the end of one process to the start of the next
NODE_DOWN_SECONDS = 12  # twice the heartbeat's TTL and its grace, as `perform` sets them

MEASURES = ("instances", "version")
NO_REASON = ""
UNAVOIDABLE = "unavoidable"  # a prestart task runs, or the node of a lost instance is not down yet
GUARANTEES = {
    "alone": "an earlier allocation of the name still ran",
    "alone-until-down": "that allocation's node had crashed, and was not down yet",
    "disruption-budget": "max_parallel instances were out of service"}


class Process(NamedTuple):
    task: str
    start: float
    end: float


@dataclass
class Allocation:
    index: int
    release: int = 0
    processes: list[Process] = field(default_factory=list)
    withdrawn: float = 0  # when the catalog last listed it
    crashed: float | None = None  # when its machine crashed under it

    def serves(self, at: float, since_seconds: float = 0) -> bool:
        return at < self.withdrawn and any(
            one.task == "main" and one.start + since_seconds <= at < one.end
            for one in self.processes)

    def is_starting(self, at: float) -> bool:
        return at < self.withdrawn and any(
            one.task == "prestart" and one.start <= at < one.end + HANDOVER_SECONDS
            for one in self.processes)

    def holds_name_until(self, sequence: Sequence, at: float) -> float:
        """No guarantee covers a late kill, or a poststop task beyond its attempts."""
        end = max((one.end for one in self.processes if one.task != "poststop"), default=0)
        limit = self.withdrawn + sequence.shutdown_delay + sequence.kill_timeout + HANDOVER_SECONDS
        if end > limit:
            return limit
        # The agent of a rebooted machine counts the attempts anew.
        boot = self.crashed if self.crashed is not None and self.crashed <= at else 0
        hooks = [one.end for one in self.processes if one.task == "poststop" and one.start >= boot]
        return max([end, *hooks[:POSTSTOP_ATTEMPTS + 1]])


def held_names(sequence: Sequence, allocations: list[Allocation], at: float) -> dict[int, str]:
    held: dict[int, str] = {}
    for one in allocations:
        if one.crashed is not None and one.crashed <= at and not any(
                one.crashed < process.start <= at for process in one.processes):
            # A lost instance is replaced when its node is down, with or without the guarantee.
            was_stopped = one.withdrawn < one.crashed or any(
                one.crashed - HANDOVER_SECONDS <= step.at <= at and step.action != "crash"
                for step in sequence.steps)
            if at < one.crashed + NODE_DOWN_SECONDS + HANDOVER_SECONDS:
                held[one.index] = ("alone-until-down" if was_stopped
                                   else held.get(one.index, UNAVOIDABLE))
        elif (max(one.withdrawn, one.processes[0].start) <= at
              < one.holds_name_until(sequence, at) + HANDOVER_SECONDS):
            held[one.index] = "alone"
    return held | {one.index: UNAVOIDABLE for one in allocations if one.is_starting(at)}


def shortages(sequence: Sequence, allocations: list[Allocation], at: float) -> dict[str, str]:
    """Returns each measure by which the job is short at that time, with the reason."""
    asked = next((step for step in reversed(sequence.steps) if step.at <= at), None)
    if asked is None or asked.count == 0:
        return {}
    # Nomad can miss an allocation when it purges a job. What outlives a stop is no instance.
    stop = max((step.at for step in sequence.steps if step.count == 0 and step.at <= at), default=0)
    serving = [one for one in allocations if one.serves(at) and one.processes[0].start >= stop]
    held = [reason for index, reason in held_names(sequence, allocations, at).items()
            if index < asked.count and all(one.index != index for one in serving)]
    missing, found = asked.count - len(serving), {}
    if missing > 0:
        waits = [reason for reason in held if reason != UNAVOIDABLE]
        found["instances"] = max(waits, default=UNAVOIDABLE) if missing <= len(held) else NO_REASON
    if all(one.release != asked.release for one in serving):
        healthy = sum(one.serves(at, MIN_HEALTHY_SECONDS + HANDOVER_SECONDS) for one in serving)
        reason = found.get("instances", NO_REASON)
        if not serving:
            found["version"] = reason
        elif any(one.release == asked.release and one.is_starting(at) for one in allocations):
            found["version"] = UNAVOIDABLE
        elif sequence.canary:  # a canary waits neither for a name nor for the budget
            found["version"] = NO_REASON
        elif asked.count - healthy >= sequence.max_parallel:
            found["version"] = reason if reason in GUARANTEES else "disruption-budget"
        else:
            found["version"] = reason
    return found


@dataclass
class Downtime:
    ticks: Counter[str] = field(default_factory=Counter)  # by reason
    unexplained: list[list[float]] = field(default_factory=list)  # from, to

    def add(self, at: float, reason: str) -> None:
        self.ticks[reason] += 1
        if reason != NO_REASON:
            return
        if not self.unexplained or self.unexplained[-1][1] < at - TICK / 2:
            self.unexplained.append([at, at])
        self.unexplained[-1][1] = at + TICK

    def total(self) -> float:
        return self.ticks.total() * TICK

    def because(self, reason: str) -> float:
        return self.ticks[reason] * TICK


def measure(sequence: Sequence, allocations: list[Allocation]) -> dict[str, Downtime]:
    found = {name: Downtime() for name in MEASURES}
    for tick in range(round(ROUND_SECONDS / TICK)):
        for name, reason in shortages(sequence, allocations, tick * TICK).items():
            found[name].add(tick * TICK, reason)
    return found


def judge(theirs: Downtime, ours: Downtime) -> str | None:
    """Returns None if ours is not longer, and otherwise the main reason, which may be NO_REASON."""
    if ours.total() - theirs.total() <= TOLERANCE_SECONDS:
        return None
    growth = {reason: ours.because(reason) - theirs.because(reason)
              for reason in [NO_REASON, UNAVOIDABLE, *GUARANTEES]}
    if growth[NO_REASON] > TOLERANCE_SECONDS:
        return NO_REASON
    # A wait moves the unavoidable times, so their growth is a fault only without more waiting.
    main = max(GUARANTEES, key=growth.__getitem__)
    has_grown = growth[NO_REASON] + growth[UNAVOIDABLE] > TOLERANCE_SECONDS
    return NO_REASON if has_grown and growth[main] <= 0 else main
