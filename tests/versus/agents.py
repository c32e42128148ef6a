"""Starts agents of either program with the same configuration, on loopback addresses, and calls their API."""
import http.client
import json
import os
import shutil
import ssl
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "sim/tools/real"))
from cluster import isolate, wait_for

__all__ = ["Agent", "Cluster", "isolate", "job", "wait_for"]

# Nomad would otherwise look for updates, for Consul and for the metadata services of clouds.
COMMON = """
disable_update_check = true
log_level = "warn"
limits {
  http_max_conns_per_client = 0
}
consul {
  auto_advertise = false
  server_auto_join = false
  client_auto_join = false
}
"""
NODE_OPTIONS = """
network_interface = "lo"
options = { "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault" }
"""


def job(name: str, count: int = 1, driver: str = "raw_exec", version: int = 0) -> dict[str, Any]:
    config: Any = {"run_for": "24h"} if driver == "mock_driver" else {"command": "/bin/sleep", "args": ["86400"]}
    task = {"Name": "app", "Driver": driver, "Config": config, "Env": {"VERSION": str(version)},
            "Resources": {"CPU": 1, "MemoryMB": 10}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}
    group = {"Name": "main", "Count": count, "Tasks": [task], "EphemeralDisk": {"SizeMB": 10}, "Update": {"MaxParallel": 0}}
    return {"Job": {"ID": name, "Type": "service", "Datacenters": ["dc1"], "TaskGroups": [group]}}


class Agent:
    def __init__(self, program: list[str], folder: Path, address: str, config: str, *flags: str) -> None:
        self.name, self.address, self.url = folder.name, address, f"http://{address}:4646"
        self.token = ""
        self.tls: ssl.SSLContext | None = None
        folder.mkdir(parents=True)
        advertised = "".join(f'  {kind} = "{address}"\n' for kind in ("http", "rpc", "serf"))
        (folder / "agent.hcl").write_text(f'name = "{folder.name}"\nbind_addr = "{address}"\nadvertise {{\n{advertised}}}\n{COMMON}{config}\n'
                                          + ("" if flags else f'data_dir = "{folder}/data"\n'))
        self.command = [*program, "agent", *flags, f"-config={folder}/agent.hcl"]
        self.log = folder / "log"
        self.start()

    def start(self) -> None:
        with open(self.log, "a") as log:
            self.process = subprocess.Popen(self.command, stdout=log, stderr=log, env=os.environ | {"TMPDIR": str(self.log.parent)})

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def call(self, path: str, body: Any = None, timeout: float = 300) -> Any:
        connection = (http.client.HTTPSConnection(self.address, 4646, timeout=timeout, context=self.tls) if self.tls
                      else http.client.HTTPConnection(self.address, 4646, timeout=timeout))
        try:
            connection.request("GET" if body is None else "PUT", f"/v1/{path}", None if body is None else json.dumps(body),
                               {"X-Nomad-Token": self.token} if self.token else {})
            response = connection.getresponse()
            text = response.read()
        finally:
            connection.close()
        if response.status != 200:
            raise OSError(f"{path}: {response.status} {text!r}")
        return json.loads(text or "null")

    def cpu_seconds(self) -> float:
        user, system = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")

    def resident_mib(self) -> float:
        status = dict(line.split(":") for line in Path(f"/proc/{self.process.pid}/status").read_text().splitlines())
        return int(status["VmRSS"].split()[0]) / 1024


class Cluster:
    def __init__(self, program: Path, folder: Path) -> None:
        self.program, self.folder = program, folder
        self.wrapper: list[str] = []  # a command that runs the agents that are added from now on
        self.agents: list[Agent] = []
        self.servers: list[Agent] = []

    def runs_drover(self) -> bool:
        return b"Drover" in subprocess.check_output([self.program, "version"])

    def add(self, config: str, *flags: str) -> Agent:
        number = len(self.agents) + 1
        self.agents.append(Agent([*self.wrapper, str(self.program)], self.folder / f"agent{number}", f"127.0.0.{number}", config, *flags))
        return self.agents[-1]

    def start_dev_agent(self) -> Agent:
        self.servers = [self.add(f"client {{\n {NODE_OPTIONS}\n}}", "-dev", "-log-level=warn")]
        self.wait_for_nodes(1)
        return self.servers[0]

    def start_servers(self, count: int, options: str = "") -> Agent:
        peers = json.dumps([f"127.0.0.{number + 1}" for number in range(count)])
        join = f'server_join {{\n retry_join = {peers}\n retry_interval = "1s"\n}}' if count > 1 else ""
        self.servers = [self.add(f"server {{\n enabled = true\n bootstrap_expect = {count}\n {join}\n {options}\n}}") for _ in range(count)]
        return self.wait_for_leader()

    def start_secure_server(self) -> Agent:
        """It has TLS and ACLs. Its calls carry a client token with one policy."""
        for arguments in (["ca", "create"], ["cert", "create", "-server"]):
            subprocess.run([self.program, "tls", *arguments], cwd=self.folder, check=True, capture_output=True)
        authority = next(self.folder.glob("*-ca.pem"))
        server = self.add(f"""server {{\n enabled = true\n bootstrap_expect = 1\n}}
                              acl {{ enabled = true }}
                              tls {{
                                http = true
                                rpc = true
                                ca_file = "{authority}"
                                cert_file = "{self.folder}/global-server-nomad.pem"
                                key_file = "{self.folder}/global-server-nomad-key.pem"
                              }}""")
        server.url, server.tls = server.url.replace("http", "https"), ssl.create_default_context(cafile=authority)
        wait_for(lambda: bool(server.call("status/leader")), True)
        server.token = server.call("acl/bootstrap", {})["SecretID"]
        server.call("acl/policy/team", {"Name": "team", "Rules": 'namespace "default" { policy = "write" }'})
        server.token = server.call("acl/token", {"Type": "client", "Policies": ["team"]})["SecretID"]
        return server

    def wait_for_leader(self) -> Agent:
        first = self.servers[0]
        wait_for(lambda: [one["Voter"] for one in first.call("operator/raft/configuration")["Servers"]], [True] * len(self.servers))
        for server in self.servers:
            wait_for(lambda: bool(server.call("var/ready", {"Items": {"a": "b"}})), True)
        return next(one for one in self.servers if first.call("status/leader").startswith(one.address + ":"))

    def start_nodes(self, count: int) -> list[Agent]:
        nodes = [self.add(f"""client {{
                                enabled = true
                                servers = ["127.0.0.1"]
                                cpu_total_compute = 1000000
                                memory_total_mb = 10000000
                                disk_total_mb = 10000000
                                disk_free_mb = 10000000
                                {NODE_OPTIONS}
                              }}
                              plugin "raw_exec" {{\n config {{ enabled = true }}\n}}""") for _ in range(count)]
        self.wait_for_nodes(count)
        return nodes

    def wait_for_nodes(self, count: int) -> None:
        def statuses() -> list[str]:
            assert all(one.process.poll() is None for one in self.agents), "an agent has ended"
            return [one["Status"] for one in self.servers[0].call("nodes")]

        wait_for(statuses, ["ready"] * count)

    def wait_for_allocations(self, **counts: int) -> None:
        """The jobs' summaries are small, so that waiting does not disturb a measurement."""
        def summed() -> dict[str, int]:
            groups = [one["JobSummary"]["Summary"]["main"] for one in self.servers[0].call("jobs")]
            return {status: sum(group[status] for group in groups) for status in counts}

        end = time.monotonic() + 60 + sum(counts.values()) / 100
        while (seen := summed()) != counts:
            assert time.monotonic() < end, f"expected {counts}, but saw {seen}"
            time.sleep(0.5)

    def remove(self) -> None:
        for agent in self.agents:
            agent.kill()
        mounts = [line.split()[1] for line in Path("/proc/mounts").read_text().splitlines()]
        if own := [one for one in mounts if one.startswith(f"{self.folder}/")]:
            subprocess.run(["xargs", "umount", "--lazy", "--no-canonicalize"], input="\n".join(reversed(own)), text=True, check=True)
        shutil.rmtree(self.folder)
