"""A Nomad cluster as people run it: with TLS, ACLs, Vault, and no address but Consul's."""
from pathlib import Path
from typing import Any

from hosts import OPERATOR, ROOT, Host, fetch, shell, start_consul, start_vault, vault, wait_for

NODE = """client {
  enabled = true
  network_interface = "eth0"
  cpu_total_compute = 8000
  cni_path = "/usr/lib/cni"
  chroot_env {
    "/srv/chroot" = "/bin"
    "/etc/passwd" = "/etc/passwd"
  }
  host_volume "shared" { path = "/srv/shared" }
  options = {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean"
    "driver.allowlist" = "exec,raw_exec,docker"
  }
}
plugin "raw_exec" {
  config { enabled = true }
}
plugin "docker" {
  config {
    infra_image = "localhost/pause:1"
    allow_caps = ["all"]
    volumes { enabled = true }
    gc { image = false }
  }
}
"""


def prepare_chroot() -> None:
    shell("mkdir -p -m 777 chroot shared; cp /bin/busybox chroot; for name in sh httpd sleep cat id; do ln -sf busybox chroot/$name; done")


def prepare_node(host: Host) -> None:
    prepare_chroot()
    host.start_docker()
    host.run("""tar -C /run/image -c . | docker import -c 'CMD ["/bin/sleep", "1d"]' - localhost/pause:1""")


def secured(host: Host, role: str) -> str:
    shell(f"drover tls cert create -{role} -additional-ipaddress={host.address} >/dev/null 2>&1;"
          f"mv global-{role}-nomad.pem {host.name}.pem; mv global-{role}-nomad-key.pem {host.name}-key.pem")
    return f"""acl {{ enabled = true }}
        tls {{
          http = true
          rpc = true
          verify_server_hostname = true
          ca_file = "/srv/nomad-agent-ca.pem"
          cert_file = "/srv/{host.name}.pem"
          key_file = "/srv/{host.name}-key.pem"
        }}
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
        self.servers = [Host(f"server{i + 1}", "https") for i in range(servers)]
        self.nodes = [Host(f"node{i + 1}", "https") for i in range(nodes)]
        self.hosts, self.first = self.servers + self.nodes, self.servers[0]
        for host in self.hosts:
            host.start_consul()
            if host in self.nodes:
                prepare_node(host)
            block = f"server {{\nenabled = true\nbootstrap_expect = {servers}\n}}"
            host.configure(secured(host, "client") + NODE if host in self.nodes else secured(host, "server") + block)
            host.start("nomad agent -config /etc/nomad.d")
        wait_for(lambda: self.first.api("acl/bootstrap", {"BootstrapSecret": ROOT}, "")["SecretID"], ROOT)
        wait_for(lambda: [one["Status"] for one in self.first.api("nodes")], ["ready"] * nodes)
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
