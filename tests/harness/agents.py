"""Configures, starts, stops and restarts one agent."""
import json
import os
import re
import subprocess
from pathlib import Path

from .api import Api
from .cases import wait_for
from .machines import Machine
from .processes import DROVER, background


class Agent(Api):
    """An agent of Drover or Nomad. Its folder has NAME.hcl, NAME.log and the data directory NAME. Without a machine, it runs
    in the script's own network. Each start reads the attributes anew, so a test can restart it with another program."""

    def __init__(self, name: str, machine: Machine | None = None, program: Path = DROVER, folder: Path = Path("/run"), address: str = "127.0.0.1") -> None:
        self.name, self.program, self.folder = name, program, folder
        self.address = machine.address if machine else address
        super().__init__(f"http://{self.address}:4646")
        self.launcher = list(machine.enter) if machine else []  # the words before the program, such as an emulator
        self.flags: list[str] = []
        self.environment = dict(os.environ)
        self.config_file = folder / f"{name}.hcl"
        self.data_dir = str(folder / name)  # empty for a dev agent

    def configure(self, text: str) -> None:
        data_dir = f"data_dir = {json.dumps(self.data_dir)}" if self.data_dir else ""
        self.config_file.write_text(f'name = "{self.name}"\n{data_dir}\n{text}\n')

    def start(self) -> None:
        # A relative path means the same under Wine.
        command = [*self.launcher, str(self.program), "agent", *self.flags, "-config", os.path.relpath(self.config_file)]
        self.process = background(self.folder / self.name, command, self.environment)

    def stop(self) -> None:
        self.process.terminate()
        assert self.process.wait(60) == 0, self.log()[-4000:]

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def restart(self) -> None:
        """Kills the agent, starts it again, and waits until it is healthy."""
        self.kill()
        self.start()
        wait_for(lambda: self.send("agent/health").status, 200)

    def log(self) -> str:
        return (self.folder / f"{self.name}.log").read_text(errors="replace")

    def memory_mib(self, field: str = "VmRSS") -> float:
        """The field VmHWM has the peak."""
        return int(re.findall(rf"{field}:\s*(\d+)", Path(f"/proc/{self.process.pid}/status").read_text())[0]) / 1024

    def cpu_seconds(self) -> float:
        user, system = Path(f"/proc/{self.process.pid}/stat").read_text().rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")

    def spawn(self, words: str, program: Path = DROVER) -> "subprocess.Popen[str]":
        """Starts a command line in the script's network, as an operator at another machine would."""
        return subprocess.Popen([str(program), *words.split()], env=self.variables(), text=True,
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def run(self, words: str, code: int = 0, typed: str = "", program: Path = DROVER) -> str:
        process = self.spawn(words, program)
        output = process.communicate(typed, 180)[0]
        print(f"$ {program.name} {words}\n{output}", end="", flush=True)
        assert process.returncode == code, f"exit code {process.returncode}"
        return output

    def await_output(self, words: str, text: str) -> None:
        """Repeats the command until it prints the text, whatever its exit code."""
        wait_for(lambda: text in (output := self.spawn(words).communicate("")[0]) or output, True)
