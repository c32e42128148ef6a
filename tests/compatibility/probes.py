"""Asks the built program what it does with an endpoint, a command, a key or a metric."""
import json
import os
import re
import socket
import subprocess
from pathlib import Path
from typing import Any, Callable

import harness

UNKNOWN_ID = "00000000-0000-4000-8000-000000000000"
PATIENCE = 60  # seconds


def reserve_ports(count: int) -> tuple[socket.socket, range]:
    """Returns a lock and unused ports, which no other test takes while the lock is open. See tests/agent/ports.cpp."""
    for first in range(10000, 20000, 16):
        lock = socket.socket(socket.AF_UNIX)
        try:
            lock.bind(f"\0drover-test-ports-{first}")
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
            return lock, range(first, first + count)
        except OSError:
            lock.close()
    raise RuntimeError("no free ports between 10000 and 20000")


def wait_for(read: Callable[[], Any]) -> Any:
    """The first true result, or the last false one."""
    return harness.poll(read, PATIENCE, 0.1)


class Program:
    def __init__(self, path: str, folder: str | Path) -> None:
        self.path, self.folder = path, Path(folder)
        self.environment = {"PATH": os.environ["PATH"], "TMPDIR": str(folder)}

    def run(self, *words: str) -> tuple[int, str]:
        """The exit code and all output."""
        done = subprocess.run([self.path, *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True,
                              stderr=subprocess.STDOUT, env=self.environment, cwd=self.folder, timeout=PATIENCE)
        return done.returncode, done.stdout

    def commands(self, words: tuple[str, ...] = ()) -> list[str]:
        """The names of all commands, as the help lists them."""
        text = self.run(*words, "-help")[1]
        if " <command> [options]" not in text.partition("\n")[0]:
            return [" ".join(words)]
        if words:
            return [" ".join((*words, name)) for name in re.findall(r"^  (\S+(?: \S+)*)(?:  |$)", text, re.M)]
        listed, _, others = text.partition("Commands:")[2].partition("Also:")
        nouns = re.findall(r"^  (\S+)", listed, re.M) + re.findall(r"[\w-]+", others.partition("\nRun ")[0])
        return [name for noun in nouns for name in self.commands((noun,))]

    def validate(self, keys: dict[str, Any]) -> tuple[str, list[str]]:
        """Checks a configuration with these keys. Returns the error, if any, and the keys that are warned about."""
        tree: dict[str, Any] = {"data_dir": str(self.folder / "data"), "client": {"enabled": True, "servers": ["127.0.0.1"]}}
        for name, value in keys.items():
            *blocks, last = (part.strip('"') for part in re.findall(r'"[^"]*"|[^.]+', name))
            place = tree
            for block in blocks:
                place = place.setdefault(block, {})
            place[last] = value
        file = self.folder / "keys.json"
        file.write_text(json.dumps(tree))
        code, text = self.run("config", "validate", str(file))
        error = "\n".join(line for line in text.splitlines() if not line.startswith("Warning"))
        warned = re.findall(r'configuration key (\S+)(?: "(\w+)")?', text)  # the second is a block's label
        return error if code else "", [".".join(filter(None, parts)) for parts in warned]


def is_missing(status, body):
    """Whether an answer says that there is no such endpoint."""
    return status in (405, 501) or (status == 404 and body.strip() in ("", "resource not found"))


def is_within(key, names):
    return any(key == name or key.startswith(name + ".") for name in names)


class Agent(harness.Agent):
    """A dev agent with access control, and with jobs that run, end and fail."""

    def __init__(self, program: Program) -> None:
        super().__init__("agent", program=Path(program.path), folder=program.folder)
        self.port_lock, (self.port, rpc, serf) = reserve_ports(3)
        self.url, self.flags, self.environment = f"http://127.0.0.1:{self.port}", ["-dev"], program.environment
        self.config_file = program.folder / "agent.json"
        self.config_file.write_text(json.dumps({
            "ports": {"http": self.port, "rpc": rpc, "serf": serf},
            "acl": {"enabled": True},
            "server": {"oidc_issuer": "http://127.0.0.1"},
            "client": {"options": {"driver.allowlist": "mock_driver,raw_exec"}},
            "telemetry": {"collection_interval": "200ms", "prometheus_metrics": True, "disable_hostname": True,
                          "publish_allocation_metrics": True, "publish_node_metrics": True}}))
        self.start()

    def close(self) -> None:
        self.process.terminate()
        try:
            self.process.wait(PATIENCE)
        finally:
            self.process.kill()
            self.port_lock.close()

    def ask(self, method: str, path: str, body: Any = None, reads_all: bool = False) -> tuple[int, str]:
        """The status and the body. That of a success is read only on request, because it may never end."""
        with self.open(path, body, method) as response:
            return response.status, response.read().decode(errors="replace") if reads_all or response.status != 200 else ""

    def json(self, path: str, body: Any = None, method: str = "", may_be_empty: bool = False) -> Any:
        try:
            status, text = self.ask(method or ("PUT" if body else "GET"), path, body, reads_all=True)
        except ConnectionError:
            if self.process.poll() is None:
                return None
            raise AssertionError("the agent has ended:\n" + self.log()) from None
        return json.loads(text) if status == 200 and (text or not may_be_empty) else None

    def work(self) -> None:
        self.token = wait_for(lambda: self.json("/v1/acl/bootstrap", method="PUT"))["SecretID"]
        wait_for(lambda: [node for node in self.json("/v1/nodes") if node["Status"] == "ready"])
        config: Any
        for name, kind, config in (("web", "service", {"command": "/bin/sleep", "args": ["600"]}),
                                   ("done", "batch", {}), ("fails", "batch", {"exit_code": 1}),
                                   ("all", "system", {"run_for": "1h"})):
            driver = "raw_exec" if "command" in config else "mock_driver"
            group = {"Name": "main", "Tasks": [{"Name": "main", "Driver": driver, "Config": config}],
                     "RestartPolicy": {"Attempts": 1, "Delay": 1, "Interval": 60 * 10**9, "Mode": "fail"}}
            assert self.json("/v1/jobs", {"Job": {"ID": name, "Type": kind, "TaskGroups": [group]}}), name
        wanted = {("web", "running"), ("done", "complete"), ("fails", "failed"), ("all", "running")}
        assert wait_for(lambda: wanted <= {(one["JobID"], one["ClientStatus"]) for one in self.json("/v1/allocations")})
        allocation = self.json("/v1/job/web/allocations")[0]
        self.names = {"job": "web", "alloc": allocation["ID"], "node": allocation["NodeID"], "profile": "cmdline",
                      "eval": allocation["EvalID"], "deployment": self.json("/v1/job/web/deployment")["ID"]}

    def try_endpoint(self, method: str, path: str, query: str) -> tuple[int, str]:
        """Reads name what exists. Writes name what does not, so that no row changes what another one finds."""
        names: dict[str, str] = self.names if method == "GET" else {}
        path = re.sub(r":(\w+)", lambda found: names.get(found[1], UNKNOWN_ID), path)
        return self.ask(method, path + query, None if method == "GET" else {"ID": UNKNOWN_ID})

    def metrics(self) -> set[str]:
        told = self.json("/v1/metrics")
        names = {one["Name"] for kind in ("Gauges", "Counters", "Samples") for one in told[kind] or []}
        # Prometheus keeps what JSON shows for one interval only.
        text = self.ask("GET", "/v1/metrics?format=prometheus", reads_all=True)[1]
        return {re.sub(r"[.-]", "_", name) for name in names} | set(re.findall(r"^# TYPE (\S+)", text, re.M))
