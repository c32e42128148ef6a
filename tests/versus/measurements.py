"""Each measurement gets an empty cluster, and returns one figure for each of its rows."""
import json
import signal
import statistics
import subprocess
import time
from dataclasses import dataclass
from pathlib import Path

from clusters import Cluster, job
from harness import Agent, wait_for


@dataclass
class Load:
    seconds: int
    scale: int  # multiplies the numbers of jobs, allocations and their nodes, and the duration of writes


Figures = dict[str, float]


def requests_per_second(agent: Agent, connections: int, seconds: int, *requests: str) -> float:
    command = ["wrk", "-t1", f"-c{connections}", f"-d{seconds}s", "--timeout=60s", "-s", str(Path(__file__).with_name("load.lua"))]
    command += ["-H", f"X-Nomad-Token: {agent.token}"] if agent.token else []
    output = subprocess.check_output([*command, agent.url, "--", *requests], text=True)
    rate, errors = output.split()[-2:]
    assert errors == "0", f"some requests failed:\n{output}"
    return float(rate)


def registration(name: str) -> str:
    return f"PUT /v1/jobs {json.dumps(job(name))}"


def idle(cluster: Cluster, _: Load) -> Figures:
    agent = cluster.start_dev_agent()
    time.sleep(12)
    return {"Idle dev agent, resident (MiB)": agent.memory_mib()}


def reads(cluster: Cluster, load: Load) -> Figures:
    return read_jobs(cluster.start_servers(1), load)


def read_jobs(server: Agent, load: Load) -> Figures:
    for number in range(200 * load.scale):
        server.api("jobs", job(f"job-{number}"))
    change = registration("job-0").replace('"VERSION": "0"', '"VERSION": "@"')
    return {"GET /v1/job/ID, 16 connections (/s)":
            requests_per_second(server, 16, load.seconds, *(f"GET /v1/job/job-{number}" for number in range(200))),
            f"GET /v1/jobs of {200 * load.scale:,}, every tenth a registration (/s)":
            requests_per_second(server, 16, load.seconds, *["GET /v1/jobs"] * 9, change),
            "GET /v1/job/ID, each with another URL, so never cached (/s)":
            requests_per_second(server, 16, load.seconds, *(f"GET /v1/job/job-{number}?prefix=@" for number in range(200)))}


def list_allocations(cluster: Cluster, load: Load) -> Figures:
    """The nodes are frozen, so no task starts. An allocation is added before each list, so no list repeats an earlier one.
    Each job has a node of its own, because Nomad's time to place an allocation grows with those on the node."""
    server = cluster.start_servers(1, 'heartbeat_grace = "1h"')
    nodes = cluster.start_nodes(10)
    for node in nodes:
        node.process.send_signal(signal.SIGSTOP)
    count = 10_000 * load.scale
    for number in range(count // 1000):
        pinned = job(f"job-{number}", 1000)
        pinned["Job"]["Constraints"] = [{"LTarget": "${node.unique.name}", "Operand": "=", "RTarget": nodes[number % len(nodes)].name}]
        server.api("jobs", pinned)
    times = []
    for added in range(1, 10):
        server.api("jobs", job(f"added-{added}"))
        cluster.wait_for_allocations(Starting=count + added)
        times.append(float(subprocess.check_output(["curl", "-fsS", "-o/dev/null", "-w%{time_total}", f"{server.url}/v1/allocations"])))
    assert len(server.api("allocations")) == count + len(times)
    return {f"One list of {count:,} allocations (ms)": 1000 * statistics.median(times)}


def register_jobs(cluster: Cluster, load: Load) -> Figures:
    return {"PUT /v1/jobs, 16 connections (/s)": requests_per_second(cluster.start_servers(1), 16, load.seconds * load.scale, registration("job-@"))}


def write_variables(cluster: Cluster, load: Load) -> Figures:
    leader = cluster.start_servers(3)
    write = 'PUT /v1/var/path-@ {"Items": {"key": "value-@"}}'
    return {"PUT /v1/var, three servers, one connection (/s)": requests_per_second(leader, 1, load.seconds, write),
            "PUT /v1/var, three servers, 256 connections (/s)": requests_per_second(leader, 256, load.seconds * load.scale, write)}


def failover(cluster: Cluster, _: Load) -> Figures:
    leader = cluster.start_servers(3)
    time.sleep(2)
    follower = next(one for one in cluster.servers if one is not leader)
    follower.timeout = 0.25
    began = time.monotonic()
    leader.kill()
    while True:
        try:
            follower.api("var/failover", {"Items": {"a": "b"}})
            return {"kill -9 of the leader until the next write (ms)": 1000 * (time.monotonic() - began)}
        except OSError:
            assert time.monotonic() < began + 60, "no leader was elected"
            time.sleep(0.005)


def memory(cluster: Cluster, load: Load) -> Figures:
    """Nomad gets no figure. Its official builds have no mock_driver, and others do not start so many tasks in time."""
    if not cluster.runs_drover():
        return {}
    server = cluster.start_servers(1, 'heartbeat_grace = "1h"')
    nodes = cluster.start_nodes(2 * load.scale)
    agents, count = [server, *nodes], 10_000 * load.scale
    before = [one.memory_mib() for one in agents]

    def growth(when: str) -> Figures:
        time.sleep(15)
        grown = [one.memory_mib() - first for one, first in zip(agents, before)]
        return {f"Server's growth {when} (MiB)": grown[0], f"A node's growth {when} (MiB)": max(grown[1:])}

    def run_three_versions(first: int, complete: int) -> None:
        for version in range(3):
            for number in range(count // 1000):
                server.api("jobs", job(f"job-{number}", 1000, "mock_driver", first + version))
            cluster.wait_for_allocations(Running=count, Starting=0, Complete=complete + count * version)

    def collect_garbage() -> None:
        server.api("system/gc", {})
        wait_for(lambda: server.api("allocations?per_page=1&filter=ClientStatus%3D%3Dcomplete"), [])

    run_three_versions(0, 0)
    figures = growth(f"after three versions of {count:,} allocations")
    for first in (3, 6):
        collect_garbage()
        run_three_versions(first, count * first)
    collect_garbage()
    return figures | growth("after nine versions and collections")
