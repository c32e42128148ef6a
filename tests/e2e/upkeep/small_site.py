"""A server and nodes that run `raw_exec` tasks."""
from pathlib import Path
from typing import Any

from harness import NO_CLOUDS, NO_CONSUL, Host, node_block, server_block


class SmallSite:
    def __init__(self, datacenters: list[str], program: str = "drover", config: str = "") -> None:
        self.program = program
        self.server = Host(f"{program}-server")
        self.nodes = [Host(f"{program}-{number}") for number in range(len(datacenters))]
        self.server.configure(f"{NO_CONSUL}{config}\n{server_block()}")
        for node, datacenter in zip(self.nodes, datacenters):
            node.configure(f'{NO_CONSUL}{config}\ndatacenter = "{datacenter}"\n' + node_block(self.server.address, "eth0", options=NO_CLOUDS))
        for host in [self.server, *self.nodes]:
            host.start(f"{program} agent -config /etc/nomad.d")
        if "acl" in config:
            self.server.bootstrap()
        self.server.await_nodes(len(self.nodes))

    def run(self, words: str, code: int = 0) -> str:
        return self.server.run(f"{self.program} {words}", code)

    def submit(self, name: str, group: str, more: str = "", flags: str = "", code: int = 0) -> str:
        Path(f"{name}.nomad").write_text(f'job "{name}" {{\n{more}\ngroup "main" {{\nephemeral_disk {{ size = 10 }}\n{group}\n}}\n}}\n')
        return self.run(f"job run {flags} {name}.nomad", code)

    def running(self, job: str) -> list[Any]:
        return [one for one in self.server.api("allocations?namespace=*") if (one["JobID"], one["ClientStatus"]) == (job, "running")]
