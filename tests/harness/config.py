"""Blocks of an agent's configuration, which Drover and Nomad both read."""
import json
from pathlib import Path

from .processes import DROVER, shell

# By default, Nomad looks for Consul, and for the metadata services of clouds. NO_CLOUDS is one of a node's options.
NO_CONSUL = "consul {\nauto_advertise = false\nserver_auto_join = false\nclient_auto_join = false\n}\n"
NO_CLOUDS = '"fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,consul,vault"\n'
RAW_EXEC = 'plugin "raw_exec" {\nconfig { enabled = true }\n}\n'


def server_block(count: int = 1, join: list[str] = [], more: str = "") -> str:
    joins = f'server_join {{\nretry_join = {json.dumps(join)}\nretry_interval = "1s"\n}}' if count > 1 else ""
    return f"server {{\nenabled = true\nbootstrap_expect = {count}\n{joins}\n{more}\n}}\n"


def node_block(server: str, interface: str, drivers: str = "raw_exec", more: str = "", options: str = "", has_cgroups: bool = True) -> str:
    """The allowlist of drivers keeps the node from probing for container runtimes."""
    return f"""client {{
          enabled = true
          servers = ["{server}"]
          network_interface = "{interface}"
          cpu_total_compute = 8000
          {more}
          options = {{
            "driver.allowlist" = "{drivers}"
            {options}
          }}
        }}
        plugin "raw_exec" {{
          config {{
            enabled = true
            {"" if has_cgroups else "no_cgroups = true"}
          }}
        }}\n"""


def tls_block(name: str, address: str, role: str, region: str = "global") -> str:
    """Issues a certificate for a server or a client, from the authority that `tls ca create` has left in the working folder."""
    shell(f"{DROVER} tls cert create -{role} -region={region} -additional-ipaddress={address} >/dev/null 2>&1;"
          f"mv {region}-{role}-nomad.pem {name}.pem; mv {region}-{role}-nomad-key.pem {name}-key.pem")
    return f"""tls {{
          http = true
          rpc = true
          verify_server_hostname = true
          ca_file = "{Path.cwd()}/nomad-agent-ca.pem"
          cert_file = "{Path.cwd()}/{name}.pem"
          key_file = "{Path.cwd()}/{name}-key.pem"
        }}\n"""
