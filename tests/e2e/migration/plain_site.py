"""A plain Nomad cluster without Consul, Vault or Docker, of which a machine can run many."""
import json
from typing import Any

from harness import CONTAINER_NODE, Host, wait_for

NOMAD = "nomad agent -config /etc/nomad.d"
CONSUL = "consul {\nauto_advertise = false\nserver_auto_join = false\nclient_auto_join = false\n%s}\n"
IDENTITIES = (CONSUL % 'service_identity { aud = ["consul.io"] }\ntask_identity { aud = ["consul.io"] }\n'
              + 'vault {\nenabled = true\ndefault_identity { aud = ["vault.io"] }\n}\n')


class PlainSite:
    def __init__(self, prefix: str, servers: int, has_node_on_server: bool, has_identities: bool) -> None:
        self.prefix, self.program = prefix, "nomad"
        self.servers = [Host(f"{prefix}server{i + 1}") for i in range(servers)]
        self.first, self.hosts = self.servers[0], list(self.servers)
        self.peers = json.dumps([host.address for host in self.servers])
        for host in self.servers:
            host.configure(f"server {{\nenabled = true\nbootstrap_expect = {servers}\nserver_join {{\nretry_join = {self.peers}\nretry_interval = \"1s\"\n}}\n}}\n"
                           + (IDENTITIES if has_identities else CONSUL % "")
                           + self.node_block("idle") * (has_node_on_server and host is self.first))
            host.start(NOMAD)
        wait_for(lambda: bool(self.first.api("operator/keyring/keys")), True)
        for name in ("node1", "node2"):
            self.add_node(name, "main")

    def node_block(self, places: str) -> str:
        return CONTAINER_NODE.replace("client {", f'client {{\nservers = {self.peers}\nmeta {{ places = "{places}" }}', 1).replace(",docker", "")

    def add_node(self, name: str, places: str = "") -> None:
        self.hosts.append(host := Host(self.prefix + name))
        host.configure(CONSUL % "" + self.node_block(places or name))
        host.start(NOMAD)
        wait_for(lambda: [one["Status"] for one in self.first.api("nodes") if one["Name"] == host.name], ["ready"])

    def lose_node(self, name: str) -> None:
        """Ends the agent and its tasks, as a power failure does."""
        host = next(one for one in self.hosts if one.name == self.prefix + name)
        self.hosts.remove(host)
        host.stop("nomad", kills=True)
        host.power_off()

    def cli(self, words: str, code: int = 0) -> str:
        return self.first.run(f"{self.program} {words}", code)

    def node_id(self, name: str) -> str:
        return next(str(one["ID"]) for one in self.first.api("nodes") if one["Name"] == self.prefix + name)

    def deployment(self, job: str) -> Any:
        return self.first.api(f"job/{job}/deployment") or {"Status": "", "JobVersion": -1}

    def running(self, job: str, version: int) -> int:
        return sum(one["ClientStatus"] == "running" and one["DesiredStatus"] == "run" and one["JobVersion"] == version
                   for one in self.first.api(f"job/{job}/allocations"))

    def reports(self) -> list[str]:
        """Returns the lines of all tasks. Each has the job, the version, the event and the allocation."""
        return [line for host in self.hosts for path in host.root.glob("opt/nomad/data/alloc/*/alloc/logs/app.stdout.*")
                for line in path.read_text().splitlines()]
