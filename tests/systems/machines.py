"""Machines of three systems on one switch. The first argument of a test is the folder of this machine's programs."""
import json
import os
import subprocess
import sys
import urllib.error
import urllib.request
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "sim/tools/real"))
from cluster import BIN, isolate, shell, wait_for

__all__ = ["Machine", "WindowsMachine", "isolate", "machine_of", "wait_for"]

BUILD = BIN.parents[1]


class Machine:
    count = 0
    launcher: list[str] = []
    program = BIN / "drover"

    def __init__(self, name: str) -> None:
        Machine.count += 1
        self.name, self.address = name, f"10.0.0.{Machine.count}"
        self.environment = {"PATH": os.environ["PATH"], "NOMAD_ADDR": f"http://{self.address}:4646"}
        self.data_dir = f"/run/{name}"
        shell(f"ip link set switch up; ip netns add {name};"
              f"ip link add name {name} up master switch type veth peer name eth0 netns {name};"
              f"ip -n {name} addr add {self.address}/24 dev eth0; ip -n {name} link set eth0 up; ip -n {name} link set lo up;"
              f"ip -n {name} route add default via 10.0.0.254")

    def command(self, *words: str | Path) -> list[str]:
        return ["nsenter", f"--net=/run/netns/{self.name}", *self.launcher, *map(str, words)]

    def configure(self, config: str) -> None:
        Path(f"{self.name}.hcl").write_text(f'name = "{self.name}"\ndata_dir = {json.dumps(self.data_dir)}\n{config}')

    def start(self) -> None:
        with open(f"{self.name}.log", "a") as log:
            command = self.command(self.program, "agent", "-config", f"{self.name}.hcl")
            self.agent = subprocess.Popen(command, env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self) -> None:
        self.agent.kill()
        self.agent.wait()

    def run(self, *words: str, code: int = 0, typed: str = "", program: str | Path = "") -> str:
        """The output goes to a file, because Wine's own processes would keep a pipe open."""
        with open("output", "w+") as output:
            done = subprocess.run(self.command(program or self.program, *words), env=self.environment, input=typed, text=True,
                                  stdout=output, stderr=output, timeout=180)
        text = Path("output").read_text(errors="replace")
        assert done.returncode == code, f"{self.name}: {words}: exit {done.returncode}\n{text}"
        return text

    def read(self, path: str, body: Any = None) -> str:
        request = urllib.request.Request(f"http://{self.address}:4646/{path}", body and json.dumps(body).encode())
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return str(response.read().decode())
        except urllib.error.HTTPError as error:
            raise OSError(f"{error.code} {error.read().decode()}") from error

    def api(self, path: str, body: Any = None) -> Any:
        return json.loads(self.read(f"v1/{path}", body))


class ArmMachine(Machine):
    launcher = ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu"]
    program = BUILD / "linux-arm64/bin/drover"


class WindowsMachine(Machine):
    launcher = ["wine"]
    program = BUILD / "windows/bin/drover.exe"

    def __init__(self, name: str) -> None:
        super().__init__(name)
        self.drive = Path(f"/run/{name}/drive_c")
        self.data_dir = "C:\\Drover données"
        self.environment |= {"WINEPREFIX": str(self.drive.parent), "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "mscoree,mshtml=",
                             "LANG": "C.UTF-8", "HOME": "/run"}
        self.drive.parent.mkdir()
        subprocess.run(["nsenter", f"--net=/run/netns/{name}", "wineserver", "--persistent"], env=self.environment, check=True)
        self.run("-v", "win10", program="winecfg")


def machine_of(system: str, name: str) -> Machine:
    return {"linux": Machine, "arm64": ArmMachine, "windows": WindowsMachine}[system](name)


def show_logs(*error: Any) -> None:
    for log in sorted(filter(Path.exists, Path().glob("*.log"))):
        print(f"---- {log}", *log.read_text(errors="replace").splitlines()[-100:], sep="\n", flush=True)
    sys.__excepthook__(*error)


sys.excepthook = show_logs
