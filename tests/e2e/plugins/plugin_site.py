"""A cluster with the test plugins, and jobs that use them."""
import json
import subprocess
from pathlib import Path
from typing import Any

from harness import IMAGE, ROOT, Federation, Response, Site, skip, start_engine, wait_for

HERE, STORAGE = Path(__file__).resolve().parent, Path("/run/storage")
WRITER = {"AccessMode": "single-node-writer", "AttachmentMode": "file-system"}
HOST_PYTHON = [f"{path}:{path}:ro" for path in ("/usr", "/lib", "/lib64") if Path(path).exists()]

if subprocess.run(["/usr/bin/python3", "-c", "import grpc, msgpack"], stderr=subprocess.DEVNULL).returncode:
    skip("python3-grpcio or python3-msgpack is missing; run make test")


def use_engine(world: Federation, engine: str) -> None:
    start_engine(engine)
    world.config += '\nplugin "docker" {\nconfig {\nallow_caps = ["all"]\nvolumes { enabled = true }\ngc { image = false }\n}\n}\n'


def install(world: Federation, name: str, program: Path, block: str = "") -> None:
    if not Path("plugins").exists():
        Path("plugins").mkdir()
        world.config += '\nplugin_dir = "/run/plugins"\n'
    Path("plugins", name).symlink_to(program)
    world.config += f'plugin "{name}" {{\n{block}\n}}\n'


def install_samples(world: Federation) -> None:
    install(world, "script", HERE / "sample_plugin", 'args = ["driver"]\nconfig { colour = "red" }')
    install(world, "fpga", HERE / "sample_plugin", 'args = ["device"]\nconfig { count = 2 }')


class PluginSite(Site):
    def run_task(self, job: str, task: dict[str, Any], type: str = "service", token: str = ROOT, **group: Any) -> Response:
        policy = {"Attempts": 20, "Delay": 10**8, "Interval": 10**10, "Mode": "delay"}
        return self.server.send("jobs", {"Job": {"ID": job, "Type": type, "TaskGroups": [
            {"Name": "main", "RestartPolicy": policy, "Tasks": [{"Name": "app", "KillTimeout": 10**9} | task]} | group]}}, token=token)

    def run_csi_plugin(self, driver: str = "raw_exec", type: str = "monolith", fences: bool = True) -> None:
        STORAGE.mkdir(exist_ok=True)
        config: dict[str, Any] = {"command": f"{HERE}/strict_csi_plugin", "args": ["${node.unique.name}"]}
        if driver == "docker":
            config |= {"image": IMAGE, "cap_add": ["sys_admin"], "security_opt": ["apparmor=unconfined"], "network_mode": "none", "volumes": [*HOST_PYTHON, f"{HERE}:{HERE}:ro", f"{STORAGE}:{STORAGE}"]}
        task = {"Driver": driver, "Config": config, "CSIPluginConfig": {"ID": "strict", "Type": type, "DetachFences": fences}}
        is_controller = type == "controller"
        assert self.run_task(type, task, "service" if is_controller else "system").status == 200
        wait_for(lambda: self.server.api("plugin/csi/strict")["ControllersHealthy" if is_controller else "NodesHealthy"], 1 if is_controller else len(self.nodes))

    def create(self, id: str, keys: str = "", code: int = 0, command: str = "create", mode: str = "single-node-writer") -> str:
        return self.server.run(f"volume {command} -", code, f"""type = "csi"\nid = "{id}"\nplugin_id = "strict"\nsecrets {{ password = "hunter2" }}
            capability {{\naccess_mode = "{mode}"\nattachment_mode = "file-system"\n}}\n{keys}\n""")

    def use(self, job: str, source: str, driver: str = "exec", **volume: Any) -> None:
        config: dict[str, Any] = {"image": IMAGE, "network_mode": "none", "volumes": HOST_PYTHON} if driver == "docker" else {}
        self.submit(job, {"Type": "csi", "Source": source} | WRITER | volume, driver, **config)

    def claims(self, id: str) -> list[str]:
        return sorted(one["State"] for one in self.server.api(f"volume/csi/{id}").get("Claims", []))

    def restarts(self, job: str) -> int:
        return int(self.running(job)["TaskStates"]["app"]["Restarts"])

    @staticmethod
    def stored(id: str) -> Any:
        return json.loads((STORAGE / "state").read_text())["volumes"].get(f"vol-{id}")

    def release(self, job: str, id: str) -> None:
        """Stops the volume's last job, and checks that nothing is left and that the plugin has had no complaint."""
        self.stop_job(job)
        wait_for(lambda: [self.stored(id)[part] for part in ("attached", "staged", "published")], [[], {}, {}])
        wait_for(lambda: self.server.api(f"volume/csi/{id}")["WriteAllocs"], {})
        assert not (STORAGE / "violations").exists(), (STORAGE / "violations").read_text()
