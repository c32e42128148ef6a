"""Builds the simulator in a changed copy of the source tree, and runs it with one change switched on."""
import json
import os
import resource
import signal
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MAIN_SWARM = "swarm-of-everything"
MEMORY_MAX = 8 << 30  # a mutant may allocate without end


def git(*arguments: str) -> str:
    return subprocess.run(["git", *arguments], cwd=ROOT, capture_output=True, check=True, text=True).stdout


def write_copy(copy: Path, texts: dict[str, str], left_out: tuple[str, ...] = ()) -> None:
    """Copies the tracked files outside the folders `left_out`. `texts` replaces or adds files."""
    names = {name for name in git("ls-files", "-z").split("\0") if not name.startswith(left_out)} | set(texts)
    for source in [*copy.glob("engine/**/*.?pp"), *copy.glob("sim/**/*.?pp"), *copy.glob("scenarios/**/swarm*.yaml")]:
        if str(source.relative_to(copy)) not in names:  # it has moved since the last hunt
            source.unlink()
    for name in names:
        source = ROOT / name
        if not name or not (name in texts or source.is_file()):
            continue
        content = texts[name].encode() if name in texts else source.read_bytes()
        target = copy / name
        # What is the same keeps its time, so that it is not compiled again.
        if target.is_file() and target.read_bytes() == content:
            continue
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content)
        if name not in texts:
            target.chmod(source.stat().st_mode)


# Where a build stands in its source decides whether the compiler cache knows it.
def build(copy: Path, jobs: str) -> None:
    subprocess.run(["cmake", "--preset", "dev", "--fresh"], cwd=copy, check=True, stdout=subprocess.DEVNULL)
    subprocess.run([copy / "tests/unity/build", "dev", jobs, "sim"], check=True, stdout=sys.stderr)


class Result:
    """One run of the simulator with change `number`, for at most so many CPU seconds."""

    def __init__(self, command: Sequence[str | Path], number: int, seconds: int) -> None:
        with subprocess.Popen(command, env={**os.environ, "DROVER_FAULT": str(number)}, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              text=True, errors="replace") as process:
            resource.prlimit(process.pid, resource.RLIMIT_CPU, (seconds, seconds + 1))
            resource.prlimit(process.pid, resource.RLIMIT_DATA, (MEMORY_MAX, MEMORY_MAX))
            assert process.stdout
            self.told = process.stdout.read()
            _, status, used = os.wait4(process.pid, 0)
            self.code = process.returncode = os.waitstatus_to_exitcode(status)
        self.seconds = used.ru_utime + used.ru_stime


def swarms_in(copy: Path) -> list[Path]:
    return sorted(copy.glob("scenarios/**/swarm*.yaml"))


def seed_command(copy: Path, swarm: Path, seed: int) -> list[str]:
    return [str(copy / "build/dev/bin/sim"), "run", str(swarm), "--seed", str(seed), "--threads", "1", "--json"]


def verdict_of(result: Result) -> tuple[str, str]:
    """Returns what has failed, or an empty text, and the hash of the trace."""
    if result.code in (-signal.SIGXCPU, -signal.SIGKILL):
        return "hang", ""
    try:
        sweep = json.loads(result.told[result.told.index("{"):])["scenarios"][0]
    except ValueError:
        return "crash", ""
    # One seed need not show all that `sometimes` asks for.
    return next((one["check"] or one["verdict"] for one in sweep["failures"] if one["verdict"] != "vacuous"), ""), sweep["hash"]
