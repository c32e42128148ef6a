"""Nodes with Consul, Docker and a stand-in for Envoy's image."""
import shutil
from pathlib import Path

from harness import CONTAINER_NODE, Host, prepare_node

FOLDER = Path(__file__).resolve().parent


def mesh_node(name: str, entry_point: str, config: str = "", has_consul_in_image: bool = False) -> Host:
    host = Host(name)
    host.start_consul()
    prepare_node(host)
    (host.root / "run/image/envoy").write_text(entry_point)
    if has_consul_in_image:
        program = shutil.which("consul")
        host.run(f"cp {program} /run/image/bin; ldd {program} | grep -o '/[^ ]*' | xargs -r cp --parents -t /run/image")
    version = host.consul("agent/self")["xDS"]["SupportedProxies"]["envoy"][0]
    host.run(f"""tar -C /run/image -c . | docker import -c 'ENTRYPOINT ["/bin/sh", "/envoy"]' - docker.io/envoyproxy/envoy:v{version}
        mkdir /run/cni-plugins; cp {FOLDER}/consul-cni /run/cni-plugins""")
    host.configure(CONTAINER_NODE.replace("/usr/lib/cni", "/usr/lib/cni:/run/cni-plugins").replace("8000", "80000\nmemory_total_mb = 64000") + config)
    return host
