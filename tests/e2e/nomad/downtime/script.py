"""Draws the rounds of a comparison: jobs, what an operator does to each, and faults of nodes."""
import random
from dataclasses import dataclass
from typing import Any

ROUND_SECONDS = 165
SEQUENCES_PER_ROUND = 17
MIN_HEALTHY_SECONDS = 1
POSTSTOP_ATTEMPTS = 1
SERVICE = "instances"  # all jobs share it, so that one request reads the whole catalog
SECOND = 10**9

# The observer recognises a task by its `sleep` process.
POSTSTOP_COMMANDS = {"quick": "exec sleep 1", "slow": "exec sleep 20", "endless": "exec sleep 1d",
                     "failing": "sleep 1; exit 1", "blocked": "exec sleep 1"}


@dataclass(frozen=True)
class Step:
    at: float
    action: str  # run, deploy, scale, stop, purge or crash; for a rack: drain or crash
    count: int = 0  # what the operator asks for from then on
    release: int = 0
    index: int = 0  # the instance whose process crashes


@dataclass(frozen=True)
class Sequence:
    job: str
    canary: int
    max_parallel: int
    shutdown_delay: int
    kill_timeout: int
    ignores_signal: bool
    prestart_seconds: int
    poststop: str  # empty, or a key of POSTSTOP_COMMANDS
    steps: list[Step]

    def describe(self) -> str:
        settings = [f"{key}={value}" for key, value in vars(self).items()
                    if value and key not in ("job", "steps")]
        steps = [f"{step.at:.0f}s {step.action}" + f" {step.count}" * (step.action in
                 ("run", "scale")) for step in self.steps]
        return f"{' '.join(settings)}; {', '.join(steps)}"

    def specification(self, step: Step) -> Any:
        ignore = "trap '' TERM INT; " * self.ignores_signal
        tasks = [task("main", f"{ignore}exec sleep 1d", attempts=20) | {
            "Env": {"RELEASE": str(step.release)}, "KillTimeout": self.kill_timeout * SECOND}]
        if self.prestart_seconds:
            tasks.append(task("prestart", f"exec sleep {self.prestart_seconds}", attempts=20))
            tasks[-1]["Env"] = tasks[0]["Env"]
        if self.poststop:
            tasks.append(task("poststop", POSTSTOP_COMMANDS[self.poststop], POSTSTOP_ATTEMPTS))
        if self.poststop == "blocked":
            text = f'{{{{ with nomadVar "nomad/jobs/{self.job}" }}}}{{{{ .key }}}}{{{{ end }}}}'
            tasks[-1]["Templates"] = [{"DestPath": "local/missing", "EmbeddedTmpl": text}]
        pace = {"MaxParallel": self.max_parallel, "HealthCheck": "task_states",
                "MinHealthyTime": MIN_HEALTHY_SECONDS * SECOND}
        return {"Job": {"ID": self.job, "Type": "service", "TaskGroups": [{
            "Name": "main", "Count": step.count, "Tasks": tasks, "Migrate": pace,
            "Update": pace | {"Canary": self.canary, "AutoPromote": self.canary > 0},
            "ShutdownDelay": self.shutdown_delay * SECOND, "EphemeralDisk": {"SizeMB": 10},
            "Services": [{"Name": SERVICE, "Provider": "nomad"}]}]}}


@dataclass(frozen=True)
class Round:
    sequences: list[Sequence]
    faults: list[Step]


def task(name: str, command: str, attempts: int) -> Any:
    return {"Name": name, "Driver": "raw_exec",
            "Config": {"command": "/bin/sh", "args": ["-c", command]},
            "Lifecycle": None if name == "main" else {"Hook": name},
            "RestartPolicy": {"Attempts": attempts, "Interval": 3600 * SECOND, "Delay": SECOND,
                              "Mode": "delay"},
            "Resources": {"CPU": 10, "MemoryMB": 32},
            "LogConfig": {"Disabled": True, "MaxFiles": 1, "MaxFileSizeMB": 1}}


def draw_steps(draw: random.Random) -> list[Step]:
    count, release = draw.choice([1, 1, 2, 3]), 1
    steps = [Step(draw.uniform(0, 10), "run", count, release)]
    while True:
        is_stopped = steps[-1].count == 0
        at = steps[-1].at + (draw.uniform(2, 8) if is_stopped else draw.uniform(9, 24))
        if at > ROUND_SECONDS - 15:
            return steps
        action = "run" if is_stopped else draw.choice(
            ["deploy"] * 5 + ["scale"] * 2 + ["stop", "purge", "crash"])
        if action == "scale":
            count = draw.choice([other for other in (1, 2, 3) if other != count])
        release += action in ("run", "deploy")
        steps.append(Step(at, action, 0 if action in ("stop", "purge") else count, release,
                          draw.randrange(count)))


def draw_sequence(seed: int, number: int) -> Sequence:
    draw = random.Random(f"sequence {seed} {number}")
    return Sequence(
        job=f"job-{number}", canary=draw.choice([0, 1]), max_parallel=draw.choice([1, 1, 2]),
        shutdown_delay=draw.choice([0, 0, 3, 15, 40]), kill_timeout=draw.choice([1, 5, 30]),
        ignores_signal=draw.random() < 0.4, prestart_seconds=draw.choice([0, 0, 0, 2]),
        poststop=draw.choice([""] * 8 + ["quick", "failing", *POSTSTOP_COMMANDS]),
        steps=draw_steps(draw))


def draw_round(seed: int, numbers: list[int]) -> Round:
    """The sequences must belong to one round. Each is the same whichever others run beside it."""
    draw = random.Random(f"round {seed} {numbers[0] // SEQUENCES_PER_ROUND}")
    times = draw.uniform(35, 55), draw.uniform(105, 125)
    faults = [Step(at, action) for at, action in zip(times, draw.sample(["drain", "crash"], 2))]
    return Round([draw_sequence(seed, number) for number in numbers], faults)
