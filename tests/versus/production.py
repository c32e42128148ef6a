"""These measurements have the shape of production: TLS and ACLs, large jobs, watchers, and work that runs to its end."""
import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable

from clusters import Cluster, job
from measurements import Figures, Load, read_jobs, registration, requests_per_second


def large_job(name: str) -> dict[str, Any]:
    """Its JSON has 20 KB: three tasks, each with variables, two templates and a service with a check."""
    body = job(name, 3)
    group = body["Job"]["TaskGroups"][0]
    names = ("app", "proxy", "metrics")
    template = "".join(f'setting_{line} = "{{{{ env "NOMAD_ALLOC_ID" }}}}/{line}"\n' for line in range(46))
    group["Networks"] = [{"DynamicPorts": [{"Label": one} for one in names]}]
    group["Tasks"] = [group["Tasks"][0] | {
        "Name": one,
        "Env": {f"SETTING_{number}": f"a value of ordinary length, number {number}" for number in range(25)},
        "Templates": [{"DestPath": f"local/{number}.conf", "EmbeddedTmpl": template} for number in range(2)],
        "Services": [{"Name": one, "Provider": "nomad", "PortLabel": one, "Tags": ["public", "v1"],
                      "Checks": [{"Type": "http", "Path": "/health", "Interval": 10**10, "Timeout": 10**9}]}]} for one in names]
    return body


def seconds_for(count: int, request: Callable[[int], object], is_done: Callable[[], bool]) -> float:
    began = time.monotonic()
    with ThreadPoolExecutor(8) as clients:
        list(clients.map(request, range(count)))
    while not is_done():
        assert time.monotonic() < began + 30 + count / 5, "the work did not end"
        time.sleep(0.02)
    return time.monotonic() - began


def secure(cluster: Cluster, load: Load) -> Figures:
    server = cluster.start_secure_server()
    figures = read_jobs(server, load)
    figures["PUT /v1/jobs, 16 connections (/s)"] = requests_per_second(server, 16, load.seconds, registration("job-@"))
    return {f"TLS and ACLs: {row}": figure for row, figure in figures.items()}


def large_jobs(cluster: Cluster, load: Load) -> Figures:
    server = cluster.start_servers(1)
    for number in range(200):
        server.api("jobs", large_job(f"job-{number}"))
    return {"Jobs of 20 KB: GET /v1/job/ID, 16 connections (/s)":
            requests_per_second(server, 16, load.seconds, *(f"GET /v1/job/job-{number}" for number in range(200))),
            "Jobs of 20 KB: PUT /v1/jobs, 16 connections (/s)":
            requests_per_second(server, 16, load.seconds * load.scale, f"PUT /v1/jobs {json.dumps(large_job('job-@'))}")}


def watchers(cluster: Cluster, load: Load) -> Figures:
    """Each write changes one of 200 jobs, and wakes the blocking queries that watch it."""
    server = cluster.start_servers(1)
    for number in range(200):
        server.api("jobs", job(f"job-{number}"))
    count = 1000 * load.scale
    command = ["wrk", "-t1", f"-c{count}", f"-d{load.seconds + 2}s", "--timeout=60s", "-s", str(Path(__file__).with_name("watch.lua"))]
    with subprocess.Popen([*command, server.url, "--", "200"], stdout=subprocess.PIPE, text=True) as watching:
        time.sleep(2)
        changes = (registration(f"job-{number}").replace('"VERSION": "0"', '"VERSION": "@"') for number in range(200))
        writes = requests_per_second(server, 16, load.seconds, *changes)
        responses, errors = watching.communicate()[0].split()[-2:]
    assert errors == "0", f"{errors} blocking queries failed"
    return {f"PUT /v1/jobs beside {count:,} blocking queries (/s)": writes,
            "Responses to those queries (/s)": (int(responses) - count) / load.seconds}


def dispatches(cluster: Cluster, load: Load) -> Figures:
    server = cluster.start_servers(1)
    cluster.start_nodes(1)
    parent = job("work")
    parent["Job"] |= {"Type": "batch", "ParameterizedJob": {"Payload": "optional"}}
    del parent["Job"]["TaskGroups"][0]["Update"]
    parent["Job"]["TaskGroups"][0]["Tasks"][0]["Config"] = {"command": "/bin/true"}
    server.api("jobs", parent)
    count = 100 * load.scale
    # Without prefixes, release 0.4.0 gives the dispatches of one millisecond the same ID.
    seconds = seconds_for(count, lambda number: server.api("job/work/dispatch", {"IdPrefixTemplate": str(number)}),
                          lambda: bool(server.api("job/work/summary")["Children"]["Dead"] == count))
    cluster.wait_for_allocations(Complete=count)
    return {"Dispatches that run to their end, on one node (/s)": count / seconds}


def host_volumes(cluster: Cluster, load: Load) -> Figures:
    """The second round is nine times as large, and ends at the limit of a node. A volume should cost as much as in the first."""
    server = cluster.start_servers(1)
    cluster.start_nodes(load.scale)

    def cost(first: int, count: int) -> float:
        def create(number: int) -> object:
            return server.api("volume/host/create", {"Volume": {"Name": f"data-{first + number}", "PluginID": "mkdir"}})

        before = sum(one.cpu_seconds() for one in cluster.agents)
        seconds_for(count, create, lambda: not server.api("volumes?type=host&filter=State!%3Dready"))
        return 1e6 * (sum(one.cpu_seconds() for one in cluster.agents) - before) / count

    return {"CPU time for each of a node's first 100 host volumes (µs)": cost(0, 100 * load.scale),
            "CPU time for each of the next 900 (µs)": cost(100 * load.scale, 900 * load.scale)}
