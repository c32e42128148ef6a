"""Starts agents of either program with the same configuration, on loopback addresses."""
import shutil
import subprocess
import time
from pathlib import Path
from typing import Any

from harness import NO_CLOUDS, NO_CONSUL, RAW_EXEC, Agent, server_block, wait_for

COMMON = 'disable_update_check = true\nlog_level = "warn"\nlimits { http_max_conns_per_client = 0 }\n' + NO_CONSUL
NODE_OPTIONS = f'network_interface = "lo"\noptions = {{\n{NO_CLOUDS}}}'


def job(name: str, count: int = 1, driver: str = "raw_exec", version: int = 0) -> dict[str, Any]:
    config: Any = {"run_for": "24h"} if driver == "mock_driver" else {"command": "/bin/sleep", "args": ["86400"]}
    task = {"Name": "app", "Driver": driver, "Config": config, "Env": {"VERSION": str(version)},
            "Resources": {"CPU": 1, "MemoryMB": 10}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}
    group = {"Name": "main", "Count": count, "Tasks": [task], "EphemeralDisk": {"SizeMB": 10}, "Update": {"MaxParallel": 0}}
    return {"Job": {"ID": name, "Type": "service", "Datacenters": ["dc1"], "TaskGroups": [group]}}


class Cluster:
    def __init__(self, program: Path, folder: Path) -> None:
        self.program, self.folder = program, folder
        self.wrapper: list[str] = []  # a command that runs the agents that are added from now on
        self.agents: list[Agent] = []
        self.servers: list[Agent] = []

    def runs_drover(self) -> bool:
        return b"Drover" in subprocess.check_output([self.program, "version"])

    def add(self, config: str, is_dev: bool = False) -> Agent:
        number = len(self.agents) + 1
        agent = Agent(f"agent{number}", program=self.program, folder=self.folder, address=f"127.0.0.{number}")
        agent.launcher, agent.timeout = self.wrapper, 300
        agent.environment["TMPDIR"] = str(self.folder)
        if is_dev:
            agent.flags, agent.data_dir = ["-dev", "-log-level=warn"], ""
        advertised = "".join(f'{kind} = "{agent.address}"\n' for kind in ("http", "rpc", "serf"))
        agent.configure(f'bind_addr = "{agent.address}"\nadvertise {{\n{advertised}}}\n{COMMON}{config}')
        agent.start()
        self.agents.append(agent)
        return agent

    def start_dev_agent(self) -> Agent:
        self.servers = [self.add(f"client {{\n {NODE_OPTIONS}\n}}", is_dev=True)]
        self.wait_for_nodes(1)
        return self.servers[0]

    def start_servers(self, count: int, options: str = "") -> Agent:
        peers = [f"127.0.0.{number + 1}" for number in range(count)]
        self.servers = [self.add(server_block(count, peers, options)) for _ in range(count)]
        return self.wait_for_leader()

    def start_secure_server(self) -> Agent:
        """It has TLS and ACLs. Its calls carry a client token with one policy."""
        for arguments in (["ca", "create"], ["cert", "create", "-server"]):
            subprocess.run([self.program, "tls", *arguments], cwd=self.folder, check=True, capture_output=True)
        authority = next(self.folder.glob("*-ca.pem"))
        server = self.add(f"""{server_block()}
                              acl {{ enabled = true }}
                              tls {{
                                http = true
                                rpc = true
                                ca_file = "{authority}"
                                cert_file = "{self.folder}/global-server-nomad.pem"
                                key_file = "{self.folder}/global-server-nomad-key.pem"
                              }}""")
        server.use_tls(authority)
        wait_for(lambda: bool(server.api("status/leader")), True)
        server.token = server.api("acl/bootstrap", {})["SecretID"]
        server.api("acl/policy/team", {"Name": "team", "Rules": 'namespace "default" { policy = "write" }'})
        server.token = server.api("acl/token", {"Type": "client", "Policies": ["team"]})["SecretID"]
        return server

    def wait_for_leader(self) -> Agent:
        first = self.servers[0]
        wait_for(lambda: [one["Voter"] for one in first.api("operator/raft/configuration")["Servers"]], [True] * len(self.servers))
        for server in self.servers:
            wait_for(lambda: bool(server.api("var/ready", {"Items": {"a": "b"}})), True)
        return next(one for one in self.servers if first.api("status/leader").startswith(one.address + ":"))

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
                              {RAW_EXEC}""") for _ in range(count)]
        self.wait_for_nodes(count)
        return nodes

    def wait_for_nodes(self, count: int) -> None:
        def statuses() -> list[str]:
            assert all(one.process.poll() is None for one in self.agents), "an agent has ended"
            return [one["Status"] for one in self.servers[0].api("nodes")]

        wait_for(statuses, ["ready"] * count)

    def wait_for_allocations(self, **counts: int) -> None:
        """The jobs' summaries are small, so that waiting does not disturb a measurement."""
        def summed() -> dict[str, int]:
            groups = [one["JobSummary"]["Summary"]["main"] for one in self.servers[0].api("jobs")]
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
