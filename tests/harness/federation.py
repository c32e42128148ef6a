"""Runs clusters of agents that share the script's files, each agent on a machine of its own behind a router."""
import os
from pathlib import Path
from typing import Any

from .agents import Agent
from .api import ROOT
from .cases import skip, wait_for
from .config import node_block, server_block, tls_block
from .machines import Machine, Router, isolate
from .processes import DROVER, shell


class Federation:
    """Isolates the script. The attributes apply to the agents that are added afterwards."""

    def __init__(self, one_way_delay: float = 0.075, drivers: str = "raw_exec") -> None:
        if not os.path.exists("/dev/net/tun"):
            skip("this machine has no TUN device")
        isolate()
        self.router = Router(one_way_delay)
        self.clusters: dict[str, list[Agent]] = {}
        self.program = DROVER
        self.has_tls = False
        self.drivers = drivers
        self.config = ""  # at the top level
        self.server_config = ""  # in the server block
        self.node_config = ""  # in the client block
        self.client_config = ""  # in the client block's options

    def use_tls(self) -> None:
        self.has_tls = True
        shell(f"{DROVER} tls ca create >/dev/null")

    def cut_off(self, *clusters: str) -> None:
        self.router.cut_off = {list(self.clusters).index(name) + 1 for name in clusters}

    def address_of(self, cluster: str, number: int = 1) -> str:
        self.clusters.setdefault(cluster, [])
        return f"10.1.{list(self.clusters).index(cluster) + 1}.{number}"

    def add(self, cluster: str, role: str, block: str) -> Agent:
        """The region is the cluster's name up to a hyphen, so that two clusters can have the same one."""
        number, region = len(self.clusters[cluster]) + 1, cluster.split("-")[0]
        name, address = f"{cluster}{number}", self.address_of(cluster, number)
        agent = Agent(name, Machine(name, address, self.router), self.program)
        agent.token = ROOT
        if self.has_tls:
            agent.use_tls(Path("nomad-agent-ca.pem"))
            block += tls_block(name, address, role, region)
        agent.configure(f'region = "{region}"\nbind_addr = "{address}"\n{self.config}\n{block}')
        agent.start()
        self.clusters[cluster].append(agent)
        return agent

    def add_servers(self, cluster: str, count: int = 1) -> Agent:
        """Returns the first server, once the region has a leader."""
        block = server_block(count, [self.address_of(cluster)], self.server_config)
        first, *_ = [self.add(cluster, "server", block) for _ in range(count)]
        wait_for(lambda: bool(first.api("status/leader", token="")), True)
        return first

    def add_node(self, cluster: str) -> Agent:
        block = node_block(self.address_of(cluster), "wan", self.drivers, self.node_config, self.client_config, has_cgroups=self.program.name != "drover")
        node = self.add(cluster, "client", block)
        wait_for(lambda: node.send("agent/health", token="").status, 200)
        return node


class Site:
    """One server of a federation, and its ready nodes."""

    def __init__(self, world: Federation, name: str = "site", nodes: int = 1) -> None:
        self.server = world.add_servers(name)
        if "acl" in world.config:
            self.server.api("acl/bootstrap", {"BootstrapSecret": ROOT})
        self.nodes = [world.add_node(name) for _ in range(nodes)]
        self.server.await_nodes(nodes)

    def submit(self, job: str, volume: dict[str, Any] | None = None, driver: str = "exec", task: str = "app", **config: str) -> None:
        mounts = [{"Volume": "data", "Destination": "/data"}] if volume and driver != "raw_exec" else []
        self.server.api("jobs", {"Job": {"ID": job, "TaskGroups": [{
            "Name": "main", "Volumes": volume and {"data": {"Name": "data", "Type": "host"} | volume},
            "Tasks": [{"Name": task, "Driver": driver, "Config": {"command": "/bin/sleep", "args": ["3600"]} | config, "VolumeMounts": mounts,
                       "KillTimeout": 10**9, "Identity": {"Name": "default", "Env": True}}]}]}})

    def running(self, job: str) -> Any:
        found: list[Any] = []

        def count() -> int:
            found[:] = [one for one in self.server.api(f"job/{job}/allocations") if (one["DesiredStatus"], one["ClientStatus"]) == ("run", "running")]
            return len(found)
        wait_for(count, 1)
        return found[0]

    def shell(self, job: str, script: str, code: int = 0) -> str:
        return self.server.run(f"alloc exec {self.running(job)['ID']} /bin/sh", code, script + "\n")

    def stop_job(self, job: str) -> None:
        self.server.api(f"job/{job}", method="DELETE")
        wait_for(lambda: [one for one in self.server.api(f"job/{job}/allocations") if one["ClientStatus"] in ("pending", "running")], [])

    def stop(self) -> None:
        for job in self.server.api("jobs"):
            self.stop_job(job["ID"])
        for agent in (*self.nodes, self.server):
            agent.stop()
