"""A Nomad cluster as people run it: with TLS, ACLs, Vault, and no address but Consul's."""
from pathlib import Path
from typing import Any

from harness import CONTAINER_NODE, OPERATOR, Host, fetch, prepare_node, shell, start_consul, start_vault, tls_block, vault


def secured(host: Host, role: str) -> str:
    host.use_tls(Path("nomad-agent-ca.pem"))
    return tls_block(host.name, host.address, role) + f"""acl {{ enabled = true }}
        vault {{
          enabled = true
          address = "http://{OPERATOR}:8200"
          default_identity {{
            aud = ["vault.io"]
            ttl = "1h"
          }}
        }}\n"""


class NomadSite:
    def __init__(self, servers: int = 3, nodes: int = 3) -> None:
        start_consul()
        start_vault()
        shell("drover tls ca create >/dev/null")
        self.servers = [Host(f"server{i + 1}") for i in range(servers)]
        self.nodes = [Host(f"node{i + 1}") for i in range(nodes)]
        self.hosts, self.first = self.servers + self.nodes, self.servers[0]
        for host in self.hosts:
            host.start_consul()
            if host in self.nodes:
                prepare_node(host)
            block = f"server {{\nenabled = true\nbootstrap_expect = {servers}\n}}"
            host.configure(secured(host, "client") + CONTAINER_NODE if host in self.nodes else secured(host, "server") + block)
            host.start("nomad agent -config /etc/nomad.d")
        self.first.bootstrap()
        self.first.await_nodes(nodes)
        self.fill_vault()
        fetch(f"http://{OPERATOR}:8500/v1/kv/colour", "green")

    def fill_vault(self) -> None:
        vault("sys/auth/jwt-nomad", {"type": "jwt"})
        vault("auth/jwt-nomad/config", {"jwks_url": f"{self.first.url}/.well-known/jwks.json", "default_role": "tasks",
                                        "jwks_ca_pem": Path("nomad-agent-ca.pem").read_text()})
        vault("auth/jwt-nomad/role/tasks", {"role_type": "jwt", "bound_audiences": ["vault.io"], "user_claim": "sub",
                                            "token_policies": ["tasks"], "token_period": "10m"})
        vault("sys/policies/acl/tasks", {"policy": 'path "*" { capabilities = ["read", "update"] }'})
        vault("secret/data/db", {"data": {"password": "from-vault"}})

    def allocations(self, status: str = "running", job: str = "") -> list[Any]:
        return [one for one in self.first.api("allocations?namespace=*") if one["ClientStatus"] == status and job in ("", one["JobID"])]
