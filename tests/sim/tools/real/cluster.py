"""Real clusters in network namespaces, for the tests in this folder. Their first argument is the folder of the programs."""
import json
import os
import subprocess
import sys
import time
import urllib.request
from pathlib import Path
from typing import Any, Callable

BIN = Path(sys.argv[1] if len(sys.argv) > 1 else ".").resolve()
SECRET = "PLANTED"


def skip(reason: str) -> None:
    print(f"skipped: {reason}")
    sys.exit(77)


def need_namespaces() -> None:
    if subprocess.run(["unshare", "--net", "--mount", "true"], capture_output=True).returncode != 0:
        skip("namespaces need root")


def isolate() -> None:
    """Runs this script again as the first process of new namespaces, so that it leaves nothing behind."""
    if os.getpid() != 1:
        need_namespaces()
        unshare = "unshare --net --mount --pid --fork --mount-proc --kill-child".split()
        os.execvpe("unshare", [*unshare, sys.executable, "-B", *sys.argv], {"PATH": os.environ["PATH"]})
    shell("mount -t tmpfs none /run; ip link set lo up; ip link add switch up type bridge; ip addr add 10.0.0.254/24 dev switch")
    os.chdir("/run")
    os.environ["NOMAD_ADDR"] = "http://10.0.0.1:4646"


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True)


def run(program: str | Path, words: str, codes: tuple[int, ...] = (0,)) -> str:
    done = subprocess.run([BIN / program, *words.split()], capture_output=True, text=True)
    assert done.returncode in codes, f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    assert SECRET not in done.stdout + done.stderr, words
    return done.stdout or done.stderr


def get(path: str) -> Any:
    with urllib.request.urlopen(os.environ["NOMAD_ADDR"] + "/v1/" + path, timeout=20) as response:
        return json.load(response)


def wait_for(read: Callable[[], Any], expected: Any) -> None:
    end = time.monotonic() + 120
    while True:
        try:
            seen = read()
        except OSError as error:
            seen = error
        if seen == expected:
            return
        assert time.monotonic() < end, f"expected {expected}, but saw {seen}"
        time.sleep(0.2)


class Cluster:
    def __init__(self, program: Path = BIN / "drover") -> None:
        self.program = program
        self.agents: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, name: str, config: str) -> None:
        address = f"10.0.0.{len(self.agents) + 1}"
        shell(f"ip netns add {name}; ip link add name {name} up master switch type veth peer name eth0 netns {name};"
              f"ip -n {name} addr add {address}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up")
        Path(f"{name}.hcl").write_text(f'name = "{name}"\ndata_dir = "/run/{name}"\nbind_addr = "{address}"\n{config}')
        with open(f"{name}.log", "w") as log:
            command = ["ip", "netns", "exec", name, str(self.program), "agent", "-config", f"{name}.hcl"]
            self.agents[name] = subprocess.Popen(command, stdout=log, stderr=log)

    def start_servers(self, count: int, config: str = "", settings: str = 'heartbeat_grace = "6s"') -> None:
        for number in range(count):
            self.start(f"server{number + 1}", f"""{config}
                server {{
                  enabled = true
                  bootstrap_expect = {count}
                  retry_join = ["10.0.0.1"]
                  retry_interval = "1s"
                  min_heartbeat_ttl = "2s"
                  {settings}
                }}""")
        wait_for(lambda: len(get("status/peers")) == count and get("operator/upgrade/status")["Level"] > 1, True)

    def start_node(self, name: str, datacenter: str = "dc1", pool: str = "default", config: str = "") -> None:
        self.start(name, f"""{config}
            datacenter = "{datacenter}"
            client {{
              enabled = true
              servers = ["10.0.0.1"]
              node_pool = "{pool}"
              network_interface = "eth0"
              cpu_total_compute = 8000
              memory_total_mb = 1050
              meta {{ password = "{SECRET}" }}
              options = {{ "driver.allowlist" = "raw_exec" }}
            }}
            plugin "raw_exec" {{
              config {{
                enabled = true
                no_cgroups = true
              }}
            }}""")
        wait_for(lambda: [node["Status"] for node in get("nodes") if node["Name"] == name], ["ready"])

    def lose(self, *names: str) -> None:
        for name in names:
            shell(f"ip link set {name} down; kill -KILL $(ip netns pids {name}) || :")


def write_job(name: str, count: int = 1, memory: int = 250, more: str = "", release: int = 1) -> str:
    Path(f"{name}.nomad").write_text(f"""
        job "{name}" {{
          {more}
          meta {{ token = "{SECRET}" }}
          update {{
            max_parallel = 10
            min_healthy_time = "100ms"
          }}
          group "main" {{
            count = {count}
            {"" if "system" in more else 'migrate { min_healthy_time = "100ms" }'}
            ephemeral_disk {{ size = 10 }}
            task "app" {{
              driver = "raw_exec"
              config {{
                command = "/bin/sh"
                args = ["-c", "exec sleep 3600", "{SECRET}"]
              }}
              env {{ PASSWORD = "{SECRET}-{release}" }}
              template {{
                data = "{SECRET}"
                destination = "local/{SECRET}"
              }}
              logs {{
                max_files = 1
                max_file_size = 1
              }}
              resources {{ memory = {memory} }}
            }}
          }}
        }}""")
    return f"{name}.nomad"
