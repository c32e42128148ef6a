"""Machines with their own mounts, where a test types the commands of the manual and runs Consul, Docker or Nomad beside Drover."""
import itertools
import json
import os
import shlex
import subprocess
from pathlib import Path
from typing import Any

from .api import ROOT, Api, fetch
from .cases import need, wait_for
from .machines import OPERATOR, Machine, isolate, reap_orphans
from .processes import BIN, background, shell


def begin(*programs: str) -> None:
    """Isolates a script that has hosts, or skips it unless the programs are in the PATH. All hosts share the working folder /srv."""
    need(*programs)
    isolate()
    reap_orphans()
    shell("""mount -t tmpfs none /srv
        for folder in /etc /opt /var/lib; do
          mkdir -p /run/upper$folder /run/work$folder
          mount -t overlay -o lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder none $folder
        done
        mkdir -p /var/lib/cni /opt/nomad /etc/nomad.d""")
    os.chdir("/srv")
    os.environ |= {"PATH": f"{BIN}:{os.environ['PATH']}", "HOME": "/srv", "CHECKPOINT_DISABLE": "1", "AWS_EC2_METADATA_DISABLED": "true"}


def start_consul() -> None:
    background("consul", f"consul agent -dev -log-level warn -bind {OPERATOR} -client {OPERATOR} -hcl disable_update_check=true")
    wait_for(lambda: OPERATOR in fetch(f"http://{OPERATOR}:8500/v1/status/leader"), True)


def vault(path: str, body: Any = None, token: str = "root") -> Any:
    return json.loads(fetch(f"http://{OPERATOR}:8200/v1/{path}", body, {"X-Vault-Token": token}) or "null")


def start_vault() -> None:
    background("vault", f"vault server -dev -dev-root-token-id=root -dev-listen-address={OPERATOR}:8200")
    wait_for(lambda: "secret/" in vault("sys/mounts"), True)


class Host(Machine, Api):
    """Its agent has the folders of Nomad's package. A service is known by the first word of its command."""
    numbers = itertools.count(11)  # AWS reserves the first addresses of a subnet

    def __init__(self, name: str) -> None:
        Machine.__init__(self, name, f"10.0.0.{next(Host.numbers)}")
        Api.__init__(self, f"http://{self.address}:4646", ROOT)
        self.timeout = 20
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        holder = subprocess.Popen([*self.enter, "unshare", "--mount", "sleep", "infinity"]).pid
        wait_for(Path(f"/proc/{holder}/comm").read_text, "sleep\n")
        self.root = Path(f"/proc/{holder}/root")
        self.enter = f"nsenter --target {holder} --net --mount env --chdir /srv TMPDIR=/var/tmp".split()
        self.run("""umount --lazy /run/netns
            for folder in /run /var/tmp /var/lib/cni /opt/nomad /etc/nomad.d; do mount -t tmpfs -o mode=755 none $folder; done
            mount --make-rshared /; mkdir /opt/nomad/data""")

    def run(self, script: str, code: int = 0) -> str:
        done = subprocess.run([*self.enter, "sh", "-ec", script], env=os.environ | self.variables(), text=True, timeout=180,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        assert done.returncode == code, f"{self.name}: {script}: exit {done.returncode}\n{done.stdout}"
        return done.stdout

    def configure(self, text: str) -> None:
        (self.root / "etc/nomad.d/nomad.hcl").write_text(f"""name = "{self.name}"\ndata_dir = "/opt/nomad/data"
            bind_addr = "{self.address}"\ndisable_update_check = true\n{text}\n""")

    def start(self, command: str) -> None:
        program = command.split()[0]
        self.services[program] = background(f"{self.name}-{program}", f"{shlex.join(self.enter)} {command}")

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
