"""Real clusters in network namespaces, for the tests in this folder."""
import os
import subprocess
from pathlib import Path
from typing import Any

from harness import BIN, DROVER, Agent, Api, Machine, node_block, server_block, wait_for

SECRET = "PLANTED"


def run(program: str | Path, words: str, codes: tuple[int, ...] = (0,)) -> str:
    done = subprocess.run([BIN / program, *words.split()], capture_output=True, text=True)
    assert done.returncode in codes, f"{words}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    assert SECRET not in done.stdout + done.stderr, words
    return done.stdout or done.stderr


def get(path: str) -> Any:
    """Calls the server that the command line calls."""
    return Api(os.environ["NOMAD_ADDR"]).api(path)


class Cluster:
    def __init__(self, program: Path = DROVER) -> None:
        self.program = program
        self.machines: dict[str, Machine] = {}
        self.agents: list[Agent] = []
        os.environ["NOMAD_ADDR"] = "http://10.0.0.1:4646"

    def start(self, name: str, config: str) -> None:
        self.machines[name] = Machine(name)
        agent = Agent(name, self.machines[name], self.program)
        agent.configure(f'bind_addr = "{agent.address}"\n{config}')
        agent.start()
        self.agents.append(agent)

    def start_servers(self, count: int, config: str = "", settings: str = 'heartbeat_grace = "6s"') -> None:
        for number in range(count):
            self.start(f"server{number + 1}", f"{config}\n" + server_block(count, ["10.0.0.1"], f'min_heartbeat_ttl = "2s"\n{settings}'))
        wait_for(lambda: len(get("status/peers")) == count and get("operator/upgrade/status")["Level"] > 1, True)

    def start_node(self, name: str, datacenter: str = "dc1", pool: str = "default", config: str = "") -> None:
        more = f'node_pool = "{pool}"\nmemory_total_mb = 1050\nmeta {{ password = "{SECRET}" }}'
        self.start(name, f'{config}\ndatacenter = "{datacenter}"\n' + node_block("10.0.0.1", "eth0", more=more, has_cgroups=False))
        wait_for(lambda: [node["Status"] for node in get("nodes") if node["Name"] == name], ["ready"])

    def lose(self, *names: str) -> None:
        for name in names:
            self.machines[name].power_off()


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
