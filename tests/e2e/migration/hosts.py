"""Machines with their own network, mounts and Docker. No route leads out of their subnet."""
import itertools
import json
import os
import shutil
import ssl
import subprocess
import sys
import urllib.request
from pathlib import Path
from typing import Any, Callable

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parents[1] / "sim/tools/real"))
from cluster import BIN, isolate, shell, skip, wait_for

__all__ = ["BIN", "HERE", "IMAGE", "OPERATOR", "ROOT", "Host", "background", "begin", "case", "fetch", "shell", "start_consul", "start_vault", "vault", "wait_for"]

OPERATOR, IMAGE, ROOT = "10.0.0.254", "localhost/busybox:1", "00000000-0000-4000-8000-000000000001"


def reap_orphans() -> None:
    """Goes on in a child, while the first process does what init does. Nomad would wait for a zombie for ever."""
    if test := os.fork():
        while (ended := os.wait())[0] != test:
            pass
        os._exit(os.waitstatus_to_exitcode(ended[1]))


def begin(*programs: str) -> None:
    """Skips the test unless the programs are in the PATH. All machines share the working folder /srv."""
    if missing := [name for name in programs if not shutil.which(name)]:
        skip(f"the PATH lacks {', '.join(missing)}")
    isolate()
    reap_orphans()
    shell("""mount -t tmpfs none /srv
        for folder in /etc /opt /var/lib; do
          mkdir -p /run/upper$folder /run/work$folder
          mount -t overlay -o lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder none $folder
        done
        mkdir -p /var/lib/cni /opt/nomad /etc/nomad.d""")
    os.chdir("/srv")
    del os.environ["NOMAD_ADDR"]
    os.environ |= {"PATH": f"{BIN}:{os.environ['PATH']}", "HOME": "/srv", "CHECKPOINT_DISABLE": "1", "AWS_EC2_METADATA_DISABLED": "true"}


def case(*programs: str) -> Callable[[Callable[[], None]], None]:
    """Runs the decorated function at once, if the programs are in the PATH."""
    def run(test: Callable[[], None]) -> None:
        missing = [name for name in programs if not shutil.which(name)]
        print("#", test.__name__, *(["skipped: the PATH lacks", *missing] if missing else []), flush=True)
        try:
            if not missing:
                test()
        except Exception:
            shell("tail -n 8 /srv/*-drover.log /srv/*-env.log /srv/*-nomad.log 2>/dev/null || true")
            raise
    return run


def fetch(url: str, body: Any = None, headers: dict[str, str] = {}, method: str = "") -> str:
    data = None if body is None else json.dumps(body).encode()
    tls = ssl.create_default_context(cafile="nomad-agent-ca.pem") if url.startswith("https") else None
    with urllib.request.urlopen(urllib.request.Request(url, data, headers, method=method or ("PUT" if data else "GET")), timeout=20, context=tls) as response:
        return str(response.read().decode())


def background(log: str, command: str) -> "subprocess.Popen[bytes]":
    with open(f"{log}.log", "a") as file:
        return subprocess.Popen(["sh", "-c", "exec " + command], stdin=subprocess.DEVNULL, stdout=file, stderr=file)


def start_consul() -> None:
    background("consul", f"consul agent -dev -log-level warn -bind {OPERATOR} -client {OPERATOR} -hcl disable_update_check=true")
    wait_for(lambda: OPERATOR in fetch(f"http://{OPERATOR}:8500/v1/status/leader"), True)


def vault(path: str, body: Any = None, token: str = "root") -> Any:
    return json.loads(fetch(f"http://{OPERATOR}:8200/v1/{path}", body, {"X-Vault-Token": token}) or "null")


def start_vault() -> None:
    background("vault", f"vault server -dev -dev-root-token-id=root -dev-listen-address={OPERATOR}:8200")
    wait_for(lambda: "secret/" in vault("sys/mounts"), True)


class Host:
    numbers = itertools.count(11)  # AWS reserves the first addresses of a subnet

    def __init__(self, name: str, scheme: str = "http") -> None:
        self.name, self.address = name, f"10.0.0.{next(Host.numbers)}"
        self.url = f"{scheme}://{self.address}:4646"
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        holder = subprocess.Popen("unshare --net --mount sleep infinity".split()).pid
        wait_for(Path(f"/proc/{holder}/comm").read_text, "sleep\n")
        self.root = Path(f"/proc/{holder}/root")
        self.enter = f"nsenter --target {holder} --net --mount env --chdir /srv TMPDIR=/var/tmp"
        shell(f"ip link add name {name} up master switch type veth peer name eth0 netns {holder}")
        self.run(f"""ip addr add {self.address}/24 dev eth0; ip link set eth0 up; ip link set lo up
            for folder in /run /var/tmp /var/lib/cni /opt/nomad /etc/nomad.d; do mount -t tmpfs -o mode=755 none $folder; done
            mount --make-rshared /; mkdir /opt/nomad/data""")

    def run(self, script: str, code: int = 0) -> str:
        settings = {"NOMAD_ADDR": self.url, "NOMAD_TOKEN": ROOT} | ({"NOMAD_CACERT": "nomad-agent-ca.pem"} if "https" in self.url else {})
        done = subprocess.run([*self.enter.split(), "sh", "-ec", script], env=os.environ | settings, text=True, timeout=180,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == code, f"{self.name}: {script}: exit {done.returncode}\n{done.stdout}"
        return done.stdout

    def api(self, path: str, body: Any = None, token: str = ROOT, method: str = "") -> Any:
        return json.loads(fetch(f"{self.url}/v1/{path}", body, {"X-Nomad-Token": token}, method) or "null")

    def configure(self, text: str) -> None:
        (self.root / "etc/nomad.d/nomad.hcl").write_text(f"""name = "{self.name}"\ndata_dir = "/opt/nomad/data"
            bind_addr = "{self.address}"\ndisable_update_check = true\n{text}\n""")

    def start(self, command: str) -> None:
        program = command.split()[0]
        self.services[program] = background(f"{self.name}-{program}", f"{self.enter} {command}")

    def stop(self, program: str, kills: bool = False) -> None:
        process = self.services.pop(program)
        process.kill() if kills else process.terminate()
        process.wait(60)

    def log(self, program: str = "drover") -> str:
        return Path(f"{self.name}-{program}.log").read_text()

    def consul(self, path: str) -> Any:
        return json.loads(fetch(f"http://{self.address}:8500/v1/{path}"))

    def start_consul(self) -> None:
        self.start(f"consul agent -node {self.name} -data-dir /run/consul -bind {self.address} -client 0.0.0.0 -grpc-port 8502"
                   f" -retry-join {OPERATOR} -log-level warn -hcl disable_update_check=true -hcl 'connect {{ enabled = true }}'")
        wait_for(lambda: OPERATOR in self.consul("status/leader"), True)

    def start_docker(self) -> None:
        self.run(f"{HERE.parents[1]}/docs/stand-ins/with-engine docker {IMAGE}")
