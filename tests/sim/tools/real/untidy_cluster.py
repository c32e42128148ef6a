"""Draws a real cluster with dead servers, failing jobs, templates, hooks, delays and little room, and a change to it."""
import copy
import json
import os
import random
from pathlib import Path
from typing import Any, Callable, NamedTuple

from cluster import SECRET, Cluster, get, run
from harness import wait_for

SECOND, DRAIN_SECONDS = 10**9, 30
SHORT_SECONDS, LONG_SECONDS = 2, 20  # of hooks, delays and starts; the limit of a planned outage lies between them
QUICKLY = {"MaxParallel": 1, "MinHealthyTime": SECOND // 2}


class Change(NamedTuple):
    flags: str
    make: Callable[[], object]
    job: str = ""
    lost_nodes: tuple[str, ...] = ()
    drained_node: str = ""

    @property
    def max_outage_seconds(self) -> int:
        """The servers need up to 17 seconds to notice a loss."""
        return 50 if self.flags.startswith("-lose") else 14


def task_of(script: str = "exec sleep 3600", memory: int = 20, **keys: Any) -> Any:
    return {"Name": "app", "Driver": "raw_exec", "Config": {"command": "/bin/sh", "args": ["-c", script]}, "Env": {"PASSWORD": SECRET},
            "Resources": {"MemoryMB": memory}, "LogConfig": {"MaxFiles": 1, "MaxFileSizeMB": 1}, "KillTimeout": 2 * SECOND} | keys


def job_of(id: str, count: int, *tasks: Any, group: Any = None, **keys: Any) -> Any:
    usual = {"Name": "main", "Count": count, "Tasks": list(tasks), "EphemeralDisk": {"SizeMB": 10}}
    if "Type" not in keys:
        usual |= {"Update": QUICKLY | {"MaxParallel": 2}, "Migrate": QUICKLY, "RestartPolicy": {"Mode": "delay", "Delay": 20 * SECOND}}
    return {"ID": id, "TaskGroups": [usual | (group or {})]} | keys


def service_of(name: str, **keys: Any) -> Any:
    return {"Networks": [{"DynamicPorts": [{"Label": "port"}]}], "Services": [{"Name": name, "Provider": "nomad", "PortLabel": "port"} | keys]}


def job_that_falls_sick(id: str, count: int) -> Any:
    """Its checks pass until the file `sick` exists."""
    listen = "import os, socket, time\ns = socket.create_server(('', $NOMAD_PORT_port))\nwhile not os.path.exists('/run/sick'): time.sleep(0.3)"
    return job_of(id, count, task_of(f'test -e /run/sick || /usr/bin/python3 -S -c "{listen}"; exec sleep 3600'), Priority=90,
                  group=service_of(id, Checks=[{"Type": "tcp", "Interval": SECOND, "Timeout": SECOND}]))


def draw_seconds(draw: random.Random) -> int:
    return draw.choice([SHORT_SECONDS, LONG_SECONDS])


def draw_readers(draw: random.Random) -> list[Any]:
    """A service, and a job whose template reads it. The reader listens only some time after each start."""
    reactions: list[dict[str, Any]] = [{}, {}, {"Rolling": True}, {"ChangeMode": "noop"}, {"ChangeMode": "signal", "ChangeSignal": "SIGCONT"}]
    template = {"EmbeddedTmpl": f'{{{{ range nomadService "store" }}}}{{{{ .Address }}}}:{{{{ .Port }}}} {{{{ print "{SECRET}" }}}}{{{{ end }}}}', "DestPath": "local/store",
                "Splay": draw.choice([0, SECOND])} | draw.choice(reactions)
    if draw.random() < 0.3:
        template["Wait"] = {"Min": 3 * SECOND, "Max": 4 * SECOND}
    listen = f"import socket, time\ntime.sleep({draw_seconds(draw)})\ns = socket.create_server(('', $NOMAD_PORT_port))\nwhile True: s.accept()[0].close()"
    reader = service_of("front", Checks=[{"Type": "tcp", "Interval": SECOND, "Timeout": SECOND}]) | {"Update": QUICKLY}
    return [job_of("store", draw.choice([1, 1, 2]), task_of(), group=service_of("store") | {"Migrate": QUICKLY | {"MaxSurge": draw.randint(0, 1)}}, Priority=90),
            job_of("front", 2, task_of(f'exec /usr/bin/python3 -S -c "{listen}"', Templates=[template]), Priority=90,
                   group=reader | {"RestartPolicy": {"Mode": "delay", "Delay": SECOND, "Attempts": 50, "Interval": 600 * SECOND}})]


def draw_hooked(draw: random.Random) -> Any:
    """The command of its hook either states its length, or hides it."""
    hook = task_of(f"sleep {draw_seconds(draw)}" + draw.choice(["", "; true"]), Name="hook", Lifecycle={"Hook": draw.choice(["prestart", "poststop"])})
    return job_of("hooked", draw.choice([1, 1, 2]), task_of(), hook, group={"Update": QUICKLY | {"MaxParallel": draw.randint(1, 2)}}, Priority=90)


def draw_delayed(draw: random.Random) -> Any:
    delay: dict[str, Any] = {"ShutdownDelay": draw_seconds(draw) * SECOND}
    is_of_group = draw.random() < 0.5
    return job_of("delayed", draw.randint(1, 2), task_of(**({} if is_of_group else delay)), Priority=90,
                  group=service_of("delayed") | {"Update": QUICKLY | {"MaxParallel": draw.randint(1, 2)}} | (delay if is_of_group else {}))


def file_of(job: Any) -> str:
    Path(f"{job['ID']}.json").write_text(json.dumps({"Job": job}))
    return f"{job['ID']}.json"


def command(words: str) -> Callable[[], str]:
    return lambda: run("drover", words, (0, 2))


class UntidyCluster(Cluster):
    def __init__(self, seed: int) -> None:
        super().__init__()
        self.draw = draw = random.Random(seed)
        self.start_servers(3, settings=f'heartbeat_grace = "{draw.choice([6, 12])}s"\njob_default_priority = {draw.choice([50, 70])}')
        self.nodes = {f"node{i}": "west" if i % 3 == 0 else "east" for i in range(1, draw.randint(3, 4) + 1)}
        for name, datacenter in self.nodes.items():
            self.start_node(name, datacenter, config='client { host_volume "pg" { path = "/run" } }' * (name == "node2"))
        run("drover", f"operator scheduler set-config -preempt-service-scheduler={draw.choice(['true', 'false'])}")
        self.jobs = {job["ID"]: job for job in self.draw_jobs()}
        for job in self.jobs.values():
            run("drover", f"job run -detach={str(job['ID'] not in ('db', 'store', 'unhealthy')).lower()} -json {file_of(job)}")
        Path("sick").touch()
        self.servers = ["server1", "server2", "server3"]
        if draw.random() < 0.4:
            self.lose_server(draw.choice([name for name in self.servers if f"10.0.0.{name[-1]}:" not in get("status/leader")]))
            wait_for(lambda: get("operator/autopilot/health?always_ok=true")["FailureTolerance"], 0)

    def draw_jobs(self) -> list[Any]:
        draw = self.draw
        reads_db = [{"EmbeddedTmpl": '{{ range nomadService "db" }}DB={{ .Port }}{{ end }}', "DestPath": "local/env", "Envvars": True, "Splay": 0}]
        volume = {"Volumes": {"pg": {"Name": "pg", "Type": "host", "Source": "pg"}}}
        optional = [
            [job_of("db", 1, task_of(memory=100), group=service_of("db") | volume, Priority=90),
             job_of("api", 2, task_of('test -n "$DB" && exec sleep 3600', Templates=reads_db), Priority=90)],
            [job_of("ingress", 1, task_of(), Type="system", Datacenters=draw.choice([["west"], ["*"]]), Priority=90)],
            [job_of("report", 1, task_of("true", draw.choice([20, 400])), Type="batch", ParameterizedJob={}, Datacenters=draw.choice([["west"], ["*"]]))],
            [job_of("crashes", 2, task_of("exit 1"), Priority=90)],
            [job_that_falls_sick("unhealthy", draw.randint(2, 6))],
            [job_of("apart", draw.randint(2, 3), task_of(), Constraints=[{"Operand": "distinct_hosts"}], Priority=90)],
            [job_of("cache", draw.randint(2, 4), task_of(memory=250), Priority=55)]]
        timed = draw.sample([draw_readers(draw), [draw_hooked(draw)], [draw_delayed(draw)]], draw.randint(1, 2))
        self.timed = [job["ID"] for jobs in timed for job in jobs]
        chosen = timed + [jobs for jobs in optional if draw.random() < 0.35]
        return [job for jobs in chosen for job in jobs] + [job_of("web", draw.randint(2, 5), task_of(memory=250))]

    def lose_server(self, name: str) -> None:
        self.lose(name)
        self.servers.remove(name)
        os.environ["NOMAD_ADDR"] = f"http://10.0.0.{self.servers[0][-1]}:4646"

    def draw_change(self) -> Change:
        draw = self.draw
        node, server, count = draw.choice(list(self.nodes)), draw.choice(self.servers), draw.randint(1, 12)
        timed = draw.choice([name for name in self.timed if name != "front"])
        if draw.random() < 0.6:
            node = min(one["NodeName"] for one in get(f"job/{timed}/allocations"))
        updated = copy.deepcopy(self.jobs[timed])
        if timed == "store" and draw.random() < 0.3:
            updated["TaskGroups"][0]["Services"][0]["Name"] = "store-main"
        else:
            updated["TaskGroups"][0]["Tasks"][0]["Env"]["RELEASE"] = "2"
        id, datacenter = next(one["ID"] for one in get("nodes") if one["Name"] == node), self.nodes[node]
        lost = tuple(name for name in self.nodes if self.nodes[name] == datacenter)
        larger = job_of("web", self.jobs["web"]["TaskGroups"][0]["Count"], task_of(memory=draw.choice([260, 700])), group={"Update": QUICKLY | {"Canary": 1}})
        new = job_of("new", draw.randint(1, 8), task_of(memory=250))
        return draw.choice([
            *[Change(f"-lose-node {node}", lambda: self.lose(node), lost_nodes=(node,))] * 2,
            Change(f"-lose-datacenter {datacenter}", lambda: self.lose(*lost), lost_nodes=lost),
            Change(f"-lose-server {server}", lambda: self.lose_server(server)),
            *[Change(f"-drain {node} -drain-deadline {DRAIN_SECONDS}s",
                     command(f"node drain -enable -yes -detach -deadline {DRAIN_SECONDS}s {id}"), drained_node=node)] * 4,
            Change(f"-scale web={count}", command(f"job scale -detach web {count}"), "web"),
            *[Change(f"-run {file_of(job)}", command(f"job run -detach -json {file_of(job)}"), job["ID"]) for job in (larger, new, *[updated] * 4)]])
