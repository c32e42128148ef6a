"""Agents of three systems on one switch. They bind no address, so each must find its own."""
import subprocess
from pathlib import Path

from harness import BIN, DROVER, OPERATOR, Agent, Machine, shell

BUILD = BIN.parents[1]
WINDOWS_BIN = BUILD / "windows/bin"


class System(Agent):
    """An agent on Linux. A subclass puts an emulator before each program."""

    def __init__(self, name: str, program: Path = DROVER) -> None:
        super().__init__(name, Machine(name), program)
        shell(f"ip -n {name} route add default via {OPERATOR}")
        self.environment["NOMAD_ADDR"] = self.url

    def command(self, *words: str | Path) -> list[str]:
        return [*self.launcher, *map(str, words)]

    def cli(self, *words: str, code: int = 0, typed: str = "", program: str | Path = "") -> str:
        """Runs this system's own command line. The output goes to a file, because Wine's own processes would keep a pipe open."""
        with open("output", "w+") as output:
            done = subprocess.run(self.command(program or self.program, *words), env=self.environment, input=typed, text=True,
                                  stdout=output, stderr=output, timeout=180)
        text = Path("output").read_text(errors="replace")
        assert done.returncode == code, f"{self.name}: {words}: exit {done.returncode}\n{text}"
        return text


class Arm(System):
    def __init__(self, name: str) -> None:
        super().__init__(name, BUILD / "linux-arm64/bin/drover")
        self.launcher += ["qemu-aarch64", "-L", "/usr/aarch64-linux-gnu"]


class Windows(System):
    def __init__(self, name: str) -> None:
        super().__init__(name, WINDOWS_BIN / "drover.exe")
        self.drive = Path(f"/run/{name}/drive_c")
        self.data_dir = "C:\\Drover données"
        self.environment |= {"WINEPREFIX": str(self.drive.parent), "WINEDEBUG": "-all", "WINEDLLOVERRIDES": "mscoree,mshtml=",
                             "LANG": "C.UTF-8", "HOME": "/run"}
        self.drive.parent.mkdir()
        subprocess.run(self.command("wineserver", "--persistent"), env=self.environment, check=True)
        self.launcher.append("wine")
        self.cli("-v", "win10", program="winecfg")


def machine_of(system: str, name: str) -> System:
    kinds: dict[str, type[System]] = {"linux": System, "arm64": Arm, "windows": Windows}
    return kinds[system](name)
