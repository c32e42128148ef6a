"""A server with nodes that run isolated tasks, and files of volumes and jobs."""
import json
import sys
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "regions"))
from federation import BIN, ROOT, Agent, Federation, Response, skip, wait_for

__all__ = ["BIN", "ROOT", "Agent", "Federation", "Response", "Site", "install_plugin", "restart", "skip", "wait_for"]

PLUGIN = r"""#!/bin/sh
path=$DHV_VOLUMES_DIR/$DHV_NAMESPACE-$DHV_VOLUME_NAME
case $1:$DHV_PARAMETERS in
fingerprint:*) echo '{"version": "1.2.3"}' ;;
*fail-$1*) echo '{"error": "the array is offline"}'; exit 3 ;;
*chatter*) printf 'done \033[2J\377' ;;
create:*) mkdir -p "$path"; env >"$path/env"; echo "{\"path\": \"$path\", \"bytes\": $DHV_CAPACITY_MIN_BYTES}" ;;
delete:*) rm -r "$DHV_CREATED_PATH" ;;
esac
"""


def install_plugin(node: str) -> None:
    file = Path(node, "host_volume_plugins/array")
    file.parent.mkdir(parents=True)
    file.write_text(PLUGIN)
    file.chmod(0o755)


def restart(node: Agent) -> None:
    node.process.kill()
    node.process.wait()
    node.start()
    wait_for(lambda: node.send("agent/health").status, 200)


class Site:
    def __init__(self, world: Federation, name: str = "site", nodes: int = 1) -> None:
        self.server = world.add_servers(name)
        if "acl" in world.config:
            self.server.api("acl/bootstrap", {"BootstrapSecret": ROOT})
        self.nodes = [world.add_node(name) for _ in range(nodes)]
        wait_for(lambda: [node["Status"] for node in self.server.api("nodes")], ["ready"] * nodes)

    def try_volume(self, name: str, keys: str, code: int, command: str = "create") -> str:
        return self.server.run(f"volume {command} -json -", code, f'type = "host"\nname = "{name}"\n{keys}\n')

    def volume(self, name: str, keys: str = 'plugin_id = "mkdir"\nparameters { mode = "0777" }', command: str = "create") -> Any:
        return json.loads(self.try_volume(name, keys, 0, command))

    def await_state(self, volume: Any, state: str) -> None:
        wait_for(lambda: self.server.api(f"volume/host/{volume['ID']}")["State"], state)

    def submit(self, job: str, volume: dict[str, Any] | None = None, driver: str = "exec", task: str = "app", **config: str) -> None:
        mounts = [{"Volume": "data", "Destination": "/data"}] if volume and driver != "raw_exec" else []
        self.server.api("jobs", {"Job": {"ID": job, "TaskGroups": [{
            "Name": "main", "Volumes": volume and {"data": {"Name": "data", "Type": "host"} | volume},
            "Tasks": [{"Name": task, "Driver": driver, "Config": {"command": "/bin/sleep", "args": ["3600"]} | config, "VolumeMounts": mounts,
                       "KillTimeout": 10**9, "Identity": {"Name": "default", "Env": True}}]}]}})

    def running(self, job: str) -> Any:
        found: list[Any] = []

        def count() -> int:
            found[:] = [one for one in self.server.api(f"job/{job}/allocations") if (one["DesiredStatus"], one["ClientStatus"]) == ("run", "running")]
            return len(found)
        wait_for(count, 1)
        return found[0]

    def shell(self, job: str, script: str, code: int = 0) -> str:
        return self.server.run(f"alloc exec {self.running(job)['ID']} /bin/sh", code, script + "\n")

    def stop_job(self, job: str) -> None:
        self.server.api(f"job/{job}", method="DELETE")
        wait_for(lambda: [one for one in self.server.api(f"job/{job}/allocations") if one["ClientStatus"] in ("pending", "running")], [])

    def stop(self) -> None:
        for job in self.server.api("jobs"):
            self.stop_job(job["ID"])
        for agent in (*self.nodes, self.server):
            agent.stop()
