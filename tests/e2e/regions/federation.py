"""Runs agents of several regions in network namespaces, and routes their packets with a delay."""
import fcntl
import heapq
import json
import os
import select
import ssl
import struct
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from contextlib import suppress
from pathlib import Path
from typing import Any, NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[2] / "sim/tools/real"))
from cluster import BIN, isolate, shell, skip, wait_for

__all__ = ["BIN", "ROOT", "Agent", "Federation", "Response", "skip", "wait_for", "write_job"]

ROOT = "00000000-0000-4000-8000-000000000001"
TUNSETIFF, IFF_TUN_WITHOUT_HEADER = 0x400454CA, 0x1001


class Router:
    """The address of a machine is 10.1.REGION.MACHINE. Region 0 is the operator, who is near to all and never cut off."""

    def __init__(self, one_way_delay: float) -> None:
        self.one_way_delay = one_way_delay
        self.devices: dict[bytes, int] = {}
        self.cut_off: set[int] = set()
        threading.Thread(target=self.route, daemon=True).start()

    def attach(self, address: str, namespace: str = "") -> None:
        device, name = os.open("/dev/net/tun", os.O_RDWR), f"tun{len(self.devices)}"
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TUN_WITHOUT_HEADER))
        ip = f"ip -n {namespace}" if namespace else "ip"
        if namespace:
            shell(f"ip netns add {namespace}; ip link set {name} netns {namespace}")
        shell(f"{ip} link set {name} name wan up; {ip} addr add {address}/16 dev wan; {ip} link set lo up")
        self.devices[bytes(map(int, address.split(".")))] = device

    def route(self) -> None:
        queue: list[tuple[float, int, bytes]] = []
        while True:
            timeout = max(queue[0][0] - time.monotonic(), 0) if queue else 0.05
            for device in select.select(list(self.devices.values()), [], [], timeout)[0]:
                packet = os.read(device, 65536)
                regions = {packet[14], packet[18]}
                is_far = len(regions - {0}) == 2
                if packet[16:20] in self.devices and not (is_far and regions & self.cut_off):
                    heapq.heappush(queue, (time.monotonic() + is_far * self.one_way_delay, self.devices[packet[16:20]], packet))
            while queue and queue[0][0] <= time.monotonic():
                with suppress(OSError):
                    os.write(*heapq.heappop(queue)[1:])


class Response(NamedTuple):
    status: int
    text: str
    headers: dict[str, str]


class Agent:
    def __init__(self, name: str, address: str, program: Path, has_tls: bool) -> None:
        self.name, self.address, self.program = name, address, program
        self.url = f"http{'s' * has_tls}://{address}:4646"
        self.tls = ssl.create_default_context(cafile="nomad-agent-ca.pem") if has_tls else None
        self.start()

    def start(self) -> None:
        with open(f"{self.name}.log", "a") as log:
            command = ["nsenter", f"--net=/run/netns/{self.name}", str(self.program), "agent", "-config", f"{self.name}.hcl"]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait(60) == 0, Path(f"{self.name}.log").read_text()[-4000:]

    def open(self, path: str, body: Any = None, method: str = "", token: str = ROOT) -> Any:
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"{self.url}/v1/{path}", data, {"X-Nomad-Token": token},
                                         method=method or ("PUT" if data else "GET"))
        try:
            return urllib.request.urlopen(request, timeout=60, context=self.tls)
        except urllib.error.HTTPError as error:
            return error

    def send(self, path: str, body: Any = None, method: str = "", token: str = ROOT) -> Response:
        with self.open(path, body, method, token) as response:
            return Response(response.status, response.read().decode(errors="replace"), dict(response.headers))

    def api(self, path: str, body: Any = None, method: str = "", token: str = ROOT) -> Any:
        status, text, _ = self.send(path, body, method, token)
        if status != 200:
            raise OSError(f"{self.name}: {path}: {status} {text}")
        return json.loads(text or "null")

    def spawn(self, words: str, program: Path = BIN / "drover") -> "subprocess.Popen[str]":
        settings = {"NOMAD_ADDR": self.url, "NOMAD_TOKEN": ROOT} | ({"NOMAD_CACERT": "nomad-agent-ca.pem"} if self.tls else {})
        return subprocess.Popen([str(program), *words.split()], env=settings, text=True,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run(self, words: str, code: int = 0, typed: str = "", program: Path = BIN / "drover") -> str:
        process = self.spawn(words, program)
        output = process.communicate(typed, 180)[0]
        print(f"$ {program.name} {words}\n{output}", end="", flush=True)
        assert process.returncode == code, f"exit code {process.returncode}"
        return output

    def members(self) -> dict[str, str]:
        return {one["Name"]: one["Status"] for one in self.api("agent/members")["Members"]}


class Federation:
    def __init__(self, one_way_delay: float = 0.075, drivers: str = "raw_exec") -> None:
        if not os.path.exists("/dev/net/tun"):
            skip("this machine has no TUN device")
        isolate()
        self.router = Router(one_way_delay)
        self.router.attach("10.1.0.1")
        self.clusters: dict[str, list[Agent]] = {}
        self.program = BIN / "drover"
        self.has_tls = False
        self.drivers = drivers
        self.config = ""
        self.server_config = ""
        self.client_config = ""
        self.node_config = ""

    def use_tls(self) -> None:
        self.has_tls = True
        shell(f"{BIN}/drover tls ca create >/dev/null")

    def cut_off(self, *clusters: str) -> None:
        self.router.cut_off = {list(self.clusters).index(name) + 1 for name in clusters}

    def add(self, cluster: str, role: str, block: str) -> Agent:
        """The region is the cluster's name up to a hyphen, so that two clusters can have the same one."""
        agents = self.clusters.setdefault(cluster, [])
        network, region = f"10.1.{list(self.clusters).index(cluster) + 1}", cluster.split("-")[0]
        name, address = f"{cluster}{len(agents) + 1}", f"{network}.{len(agents) + 1}"
        self.router.attach(address, name)
        config = f"""name = "{name}"
            region = "{region}"
            data_dir = "/run/{name}"
            bind_addr = "{address}"
            {self.config}
            {block.replace("FIRST_SERVER", f"{network}.1")}\n"""
        if self.has_tls:
            shell(f"{BIN}/drover tls cert create -{role} -region={region} -additional-ipaddress={address} >/dev/null 2>&1;"
                  f"mv {region}-{role}-nomad.pem {name}.pem; mv {region}-{role}-nomad-key.pem {name}-key.pem")
            config += f"""tls {{
                  http = true
                  rpc = true
                  verify_server_hostname = true
                  ca_file = "/run/nomad-agent-ca.pem"
                  cert_file = "/run/{name}.pem"
                  key_file = "/run/{name}-key.pem"
                }}\n"""
        Path(f"{name}.hcl").write_text(config)
        agents.append(Agent(name, address, self.program, self.has_tls))
        return agents[-1]

    def add_servers(self, cluster: str, count: int = 1) -> Agent:
        """Returns the first server, once the region has a leader."""
        joins = 'retry_join = ["FIRST_SERVER"]\nretry_interval = "1s"' if count > 1 else ""
        block = f"server {{\nenabled = true\nbootstrap_expect = {count}\n{joins}\n{self.server_config}\n}}"
        first, *_ = [self.add(cluster, "server", block) for _ in range(count)]
        wait_for(lambda: bool(first.api("status/leader", token="")), True)
        return first

    def add_node(self, cluster: str) -> Agent:
        node = self.add(cluster, "client", f"""client {{
              enabled = true
              servers = ["FIRST_SERVER"]
              network_interface = "wan"
              cpu_total_compute = 8000
              {self.node_config}
              options = {{
                "driver.allowlist" = "{self.drivers}"
                {self.client_config}
              }}
            }}
            plugin "raw_exec" {{
              config {{
                enabled = true
                {"no_cgroups = true" * (self.program.name == "drover")}
              }}
            }}""")
        wait_for(lambda: node.send("agent/health", token="").status, 200)
        return node


def write_job(name: str, more: str = "", count: int = 1, word: str = "hello") -> str:
    Path(f"{name}.nomad").write_text(f"""
        job "{name}" {{
          {more}
          update {{
            max_parallel = 5
            min_healthy_time = "100ms"
          }}
          group "main" {{
            count = {count}
            ephemeral_disk {{ size = 10 }}
            task "app" {{
              driver = "raw_exec"
              config {{
                command = "/bin/sh"
                args = ["-c", "while echo {word} from $NOMAD_REGION; do sleep 1; done"]
              }}
              logs {{
                max_files = 1
                max_file_size = 1
              }}
              resources {{ memory = 50 }}
            }}
          }}
        }}""")
    return f"{name}.nomad"
