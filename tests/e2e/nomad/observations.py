"""The cluster of a comparison, and the verdict on two sets of observations."""
import re
import subprocess
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from harness import SOURCE, Federation, Site, keep_nomad_offline, start_engine

HERE = Path(__file__).resolve().parent
Observations = dict[str, str]


def start_site(program: Path, drivers: list[str]) -> Site:
    world = Federation(drivers=",".join(drivers))
    world.program = program
    keep_nomad_offline(world)
    if "docker" in drivers:
        start_engine("docker")
        world.config += '\nplugin "docker" {\nconfig {\ngc { image = false }\n}\n}\n'
    # Nomad gives the name "root" every capability, and fails on a machine that lacks one. The probe uses a second name for user 0.
    Path("passwd").write_text(Path("/etc/passwd").read_text() + "administrator:x:0:0::/root:/bin/sh\n")
    subprocess.run(["mount", "--bind", "passwd", "/etc/passwd"], check=True)
    # Nomad copies the files of a chroot for each task, so the nodes offer only what the probe needs.
    programs = [f"/bin/{name}" for name in "sh env grep sed id ls touch rm stat cat mv chmod sleep".split()]
    libraries = re.findall(r"(/\S+) \(", subprocess.check_output(["ldd", *programs], text=True))
    Path("chroot").mkdir()
    subprocess.run(["cp", "--parents", "--dereference", *programs, *set(libraries), "/etc/passwd", "/etc/group", "chroot"], check=True)
    paths = "".join(f'"{one.resolve()}" = "/{one.name}"\n' for one in Path("chroot").iterdir())
    world.node_config = f"chroot_env {{\n{paths}}}"
    world.client_config += '\n"user.denylist" = "daemon"'
    for number in (2, 3, 4):
        Path(f"site{number}").mkdir()  # Nomad would close its data directory to the tasks' users
    return Site(world, nodes=3)


def task_of(name: str, *arguments: str) -> Any:
    return {"Name": name, "Driver": "raw_exec", "Config": {"command": "/bin/sh", "args": ["-c", *arguments]}, "KillTimeout": 20 * 10**9,
            "Resources": {"CPU": 20, "MemoryMB": 32}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}}


def job_of(id: str, type: str, tasks: list[Any], **group: Any) -> Any:
    usual = {"Name": "main", "Tasks": tasks, "EphemeralDisk": {"SizeMB": 10}, "RestartPolicy": {"Attempts": 0, "Mode": "fail"}}
    return {"Job": {"ID": id, "Type": type, "TaskGroups": [usual | group]}}


def unlisted_differences(theirs: Observations, ours: Observations) -> int:
    """A row of nomad.md lists a difference with a comment such as <!-- compare: exec as *: pid -->."""
    patterns = re.findall(r"<!-- compare: (.+?) -->", (SOURCE / "docs/reference/nomad.md").read_text())
    names = list(theirs | ours)
    different = [name for name in names if theirs.get(name) != ours.get(name)]
    unlisted = [name for name in different if not any(fnmatchcase(name, pattern) for pattern in patterns)]
    for name in unlisted:
        print(f"{name}\n  Nomad:  {theirs.get(name)}\n  Drover: {ours.get(name)}")
    print(f"{len(names)} observations: {len(names) - len(different)} equal, {len(different) - len(unlisted)} listed in nomad.md, {len(unlisted)} unlisted")
    return len(unlisted)
