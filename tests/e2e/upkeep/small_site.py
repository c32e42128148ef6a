"""A server and nodes that run `raw_exec` tasks."""
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "migration"))
from hosts import OPERATOR, ROOT, Host, background, begin, case, fetch, shell, wait_for
from workload import task

__all__ = ["OPERATOR", "ROOT", "Host", "Site", "background", "begin", "case", "fetch", "shell", "task", "wait_for"]

# Nomad would look for Consul and for cloud metadata.
ALONE = "consul {\nauto_advertise = false\nserver_auto_join = false\nclient_auto_join = false\n}\n"
NO_PROBES = 'options = { "fingerprint.denylist" = "consul,env_aws,env_gce,env_azure,env_digitalocean", "driver.allowlist" = "raw_exec" }'


class Site:
    def __init__(self, datacenters: list[str], program: str = "drover", config: str = "") -> None:
        self.program = program
        self.server = Host(f"{program}-server")
        self.nodes = [Host(f"{program}-{number}") for number in range(len(datacenters))]
        self.server.configure(f"{ALONE}{config}\nserver {{\nenabled = true\nbootstrap_expect = 1\n}}")
        for node, datacenter in zip(self.nodes, datacenters):
            node.configure(f"""{ALONE}{config}\ndatacenter = "{datacenter}"
                client {{\nenabled = true\nservers = ["{self.server.address}"]\nnetwork_interface = "eth0"\ncpu_total_compute = 8000\n{NO_PROBES}\n}}
                plugin "raw_exec" {{\nconfig {{ enabled = true }}\n}}""")
        for host in [self.server, *self.nodes]:
            host.start(f"{program} agent -config /etc/nomad.d")
        if "acl" in config:
            wait_for(lambda: self.server.api("acl/bootstrap", {"BootstrapSecret": ROOT}, "")["SecretID"], ROOT)
        wait_for(lambda: [one["Status"] for one in self.server.api("nodes")], ["ready"] * len(self.nodes))

    def run(self, words: str, code: int = 0) -> str:
        return self.server.run(f"{self.program} {words}", code)

    def submit(self, name: str, group: str, more: str = "", flags: str = "", code: int = 0) -> str:
        Path(f"{name}.nomad").write_text(f'job "{name}" {{\n{more}\ngroup "main" {{\nephemeral_disk {{ size = 10 }}\n{group}\n}}\n}}\n')
        return self.run(f"job run {flags} {name}.nomad", code)

    def running(self, job: str) -> list[Any]:
        return [one for one in self.server.api("allocations?namespace=*") if (one["JobID"], one["ClientStatus"]) == (job, "running")]
