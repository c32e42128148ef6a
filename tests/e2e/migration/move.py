"""The steps of the migration guide, and what an observer sees of the tasks meanwhile."""
import re
import threading
import time
from pathlib import Path

from harness import SOURCE, Host, fetch, wait_for
from nomad_site import NomadSite
from workload import PORTS

GUIDE: dict[str, str] = dict(re.findall(r"```sh (\w+)\n(.*?)\n```", (SOURCE / "docs/guides/moving-from-nomad.md").read_text(), re.S))


class Traffic(threading.Thread):
    """Requests each service on each node, and expects Consul to list its own as passing."""

    def __init__(self, nodes: list[Host]) -> None:
        super().__init__(daemon=True)
        self.nodes, self.sent, self.goes_on, self.asks_consul = nodes, 0, True, True
        self.failures: list[str] = []
        self.start()

    def run(self) -> None:
        while self.goes_on:
            for node, name in ((node, name) for node in self.nodes for name in PORTS):
                self.sent += 1
                try:
                    assert fetch(f"http://{node.address}:{PORTS[name]}/") == name + "\n"
                    if self.asks_consul and name in ("web", "plain"):
                        assert len(node.consul(f"health/service/{name}?passing")) == len(self.nodes), "not in Consul"
                except (OSError, AssertionError) as error:
                    self.failures.append(f"{time.strftime('%T')} {node.name} {name}: {error}")
                time.sleep(0.03)


def task_processes(host: Host) -> set[str]:
    """Returns the IDs of the tasks' shells on all machines, without their short-lived forks."""
    rows = [line.split()[:2] for line in host.run("ps -eww -o pid,ppid,args").splitlines() if re.search(r"\d /bin/sh -c .*until|strict_csi", line)]
    return {pid for pid, parent in rows if parent not in {row[0] for row in rows}}


def counted_lines(nodes: list[Host]) -> dict[Path, int]:
    """Checks that each counter's log has no gap and no repetition."""
    logs = {path: path.read_text().split() for node in nodes for path in node.root.glob("opt/nomad/data/alloc/*/alloc/logs/*.stdout.0")}
    logs = {path: lines for path, lines in logs.items() if lines[:1] == ["1"]}
    for path, lines in logs.items():
        assert lines == [str(i + 1) for i in range(len(lines))], (path, lines)
    return {path: len(lines) for path, lines in logs.items()}


def move_servers(site: NomadSite) -> None:
    site.first.run("rm -f nomad.snap; " + GUIDE["save"])
    for host in site.hosts:
        host.stop("nomad")
    for host in site.servers:
        host.start(GUIDE["start"])
    wait_for(lambda: len(site.first.api("status/peers", token="")), len(site.servers))
    print(site.first.run(GUIDE["import"]))
    assert "has not been taken over" in site.first.run(GUIDE["release"], 2)


def move_nodes(site: NomadSite) -> None:
    for host in site.nodes:
        host.start(GUIDE["start"])
    wait_for(lambda: "can be released" in site.first.run(GUIDE["status"] + " || true"), True)


def kill_during_takeover(node: Host) -> None:
    """Kills the agent as soon as each of these paths exists."""
    for path in ("nomad-state.sha256", "secret-id", "networks/*", "external/tasks/*", "external/services/*"):
        node.start(GUIDE["start"])
        end = time.monotonic() + 30
        while not any(node.root.glob(f"opt/nomad/data/drover-state/client/{path}")):
            assert time.monotonic() < end, path
        node.stop("drover", kills=True)


def go_back(site: NomadSite) -> None:
    running = site.allocations(job="web") + site.allocations(job="plain")
    for host in site.hosts:
        host.stop("drover")
        host.run(GUIDE["undo"])
    for host in site.hosts:
        host.start("nomad agent -config /etc/nomad.d")
    for one in running:
        wait_for(lambda: site.first.run(f"nomad alloc exec -i=false -task app {one['ID']} /bin/sh -c 'echo back' || true"), "back\n")
