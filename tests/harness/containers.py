"""Gives tasks a container runtime and a chroot. Both hold only BusyBox, so no registry is needed."""
import shutil

from .cases import skip
from .hosts import Host
from .processes import SOURCE, shell

IMAGE = "localhost/busybox:1"
STAND_INS = SOURCE / "tests/docs/stand-ins"
CONTAINER_NODE = """client {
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
    host.run(f"{STAND_INS}/with-engine docker {IMAGE}")
    host.run("""tar -C /run/image -c . | docker import -c 'CMD ["/bin/sleep", "1d"]' - localhost/pause:1""")


def start_engine(engine: str) -> None:
    """Starts "docker" or "podman" with IMAGE, for all machines that share the script's files."""
    if not all(map(shutil.which, ("dockerd" if engine == "docker" else engine, "busybox"))):
        skip(f"{engine} or BusyBox is missing; run make deps-engines")
    shell(f"""mkdir -p /etc/containers  # with-engine writes there, so it gets a copy
        test -e /run/etc || {{ cp -a /etc/containers /run/etc; mount --bind /run/etc /etc/containers; }}
        echo '{{"default": [{{"type": "insecureAcceptAnything"}}]}}' > /etc/containers/policy.json
        {STAND_INS}/with-engine {engine} {IMAGE}""")
