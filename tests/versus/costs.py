"""Counts what one operation costs a server, with its HTTP connection. The counts hardly depend on the machine or its load, so they
show a decline between releases that a rate would hide. They need jemalloc and Callgrind, so Nomad gets no figures."""
import re
import subprocess
from typing import Callable

from clusters import Cluster, job
from harness import Agent, wait_for
from measurements import Figures, Load
from production import large_job

REPORT_BYTES = 1 << 17


def cost_of_operations(cluster: Cluster, wrapper: list[str], counter: Callable[[Agent], float], unit: str) -> Figures:
    if not cluster.runs_drover():
        return {}
    cluster.wrapper = wrapper
    server = cluster.start_servers(1, 'heartbeat_grace = "1h"')
    cluster.wrapper = []
    figures = {}

    def measure(row: str, count: int, operation: Callable[[int], object], items: int = 1) -> None:
        operation(count)  # the first one also builds tables
        before = counter(server)
        for number in range(count):
            operation(number)
        wait_for(lambda: server.api("evaluations?status=pending&per_page=1"), [])
        figures[f"{row} ({unit})"] = (counter(server) - before) / count / items

    def run_allocations(number: int) -> None:
        body = job(f"running-{number}", 500, "mock_driver")
        body["Job"]["Type"] = "batch"  # a service would report its health during a later operation
        del body["Job"]["TaskGroups"][0]["Update"]
        server.api("jobs", body)
        index = 0
        while (summary := server.api(f"job/running-{number}/summary?index={index}"))["Summary"]["main"]["Running"] < 500:
            index = summary["ModifyIndex"]

    node = cluster.start_nodes(1)[0]
    measure("Place an allocation and store its start", 2, run_allocations, 500)
    server.api(f"node/{server.api('nodes')[0]['ID']}/eligibility", {"Eligibility": "ineligible"})
    node.kill()
    measure("Register and evaluate a job", 190, lambda number: server.api("jobs", job(f"job-{number}")))
    measure("Read a job for the first time", 190, lambda number: server.api(f"job/job-{number}"))
    measure("Change a job and list all", 50, lambda number: (server.api("jobs", job("job-0", version=number)), server.api("jobs")))
    measure("Register and evaluate a job of 20 KB", 50, lambda number: server.api("jobs", large_job(f"large-{number}")))
    measure("Write a variable", 200, lambda number: server.api(f"var/path-{number}", {"Items": {"key": "value"}}))
    return figures


def allocated_bytes(cluster: Cluster, _: Load) -> Figures:
    """jemalloc prints a short report whenever the process has allocated another REPORT_BYTES. A larger block counts only once."""
    def counter(server: Agent) -> float:
        return server.log().count("Begin jemalloc statistics") * REPORT_BYTES / 1024

    return cost_of_operations(cluster, ["env", f"MALLOC_CONF=stats_interval:{REPORT_BYTES},stats_interval_opts:gmdablxeh"], counter,
                              "KiB allocated")


def instructions(cluster: Cluster, _: Load) -> Figures:
    pipes = f"--vgdb-prefix={cluster.folder}/vgdb"

    def counter(server: Agent) -> float:
        subprocess.run(["vgdb", pipes, f"--pid={server.process.pid}", "dump"], check=True, capture_output=True)
        dumps = "".join(one.read_text() for one in cluster.folder.glob("counts.*"))
        return sum(map(int, re.findall(r"^totals: (\d+)", dumps, re.MULTILINE))) / 1000

    return cost_of_operations(cluster, ["valgrind", "--tool=callgrind", pipes, f"--callgrind-out-file={cluster.folder}/counts"], counter,
                              "thousand instructions")
