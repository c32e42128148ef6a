"""Watches the processes of the tasks in /proc, and the catalog for the start of a shutdown."""
import os
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Any, Callable

POLL_SECONDS = 0.25
VARIABLES = {"job": "NOMAD_JOB_ID", "allocation": "NOMAD_ALLOC_ID", "index": "NOMAD_ALLOC_INDEX",
             "task": "NOMAD_TASK_NAME", "release": "RELEASE"}


class Observer:
    """It must be the first process of its PID namespace, so that it sees only its own cluster."""

    def __init__(self, read_catalog: Callable[[], Any]) -> None:
        assert os.getpid() == 1
        self.began = time.monotonic()
        self.processes: list[dict[str, Any]] = []
        self.running: dict[int, dict[str, Any]] = {}
        self.listed_until: dict[str, float] = {}
        self.read_catalog = read_catalog
        self.done = threading.Event()
        self.threads = [threading.Thread(target=self.repeat, args=[poll], daemon=True)
                        for poll in (self.poll_processes, self.poll_catalog)]
        for thread in self.threads:
            thread.start()

    def now(self) -> float:
        return time.monotonic() - self.began

    def repeat(self, poll: Callable[[], None]) -> None:
        while not self.done.wait(POLL_SECONDS):
            poll()

    def finish(self) -> None:
        assert all(thread.is_alive() for thread in self.threads), "the observer has failed"
        self.done.set()
        for thread in self.threads:
            thread.join()

    def poll_catalog(self) -> None:
        for entry in self.read_catalog() or []:
            self.listed_until[entry["AllocID"]] = self.now() + POLL_SECONDS / 2

    def poll_processes(self) -> None:
        running = {}
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            with suppress(OSError):  # the process has just ended
                command = Path(f"/proc/{pid}/cmdline").read_bytes()
                if not command:  # nobody else reaps the orphans of a crashed node
                    os.waitpid(pid, os.WNOHANG)
                elif command.startswith(b"sleep\0"):
                    running[pid] = self.running.get(pid) or self.add_process(pid)
                    running[pid]["end"] = self.now() + POLL_SECONDS
        self.running = running

    def add_process(self, pid: int) -> dict[str, Any]:
        lines = Path(f"/proc/{pid}/environ").read_text().split("\0")
        environment = dict(line.split("=", 1) for line in lines if "=" in line)
        if "NOMAD_ALLOC_ID" not in environment:
            raise ProcessLookupError(pid)
        process = {key: environment.get(name, "0") for key, name in VARIABLES.items()}
        self.processes.append({**process, "start": self.now()})
        return self.processes[-1]
