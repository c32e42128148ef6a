"""Kills a driver plugin and its agent under a task that counts."""
import os
import signal
import subprocess
from typing import Any

from harness import wait_for
from plugin_site import PluginSite

COUNT = "i=0; while :; do echo $((i += 1)); sleep 0.1; done"


def processes(pattern: str) -> list[int]:
    return [int(one) for one in subprocess.run(["pgrep", "-f", pattern], capture_output=True).stdout.split()]


def usage(site: PluginSite, job: str) -> Any:
    return site.server.api(f"client/allocation/{site.running(job)['ID']}/stats")["ResourceUsage"]


def survive_kills(site: PluginSite, job: str, pattern: str) -> None:
    id = site.running(job)["ID"]

    def counted() -> list[str]:
        return site.server.send(f"client/fs/logs/{id}?task=app&type=stdout&plain=true").text.splitlines()

    for victim in ("plugin", "agent"):
        print("# kill -9 of the", victim, flush=True)
        [pid], before = processes(pattern), len(counted())
        if victim == "plugin":
            os.kill(pid, signal.SIGKILL)
        else:
            site.nodes[0].restart()
        wait_for(lambda: [one != pid for one in processes(pattern)], [True])
        site.server.await_output(f"alloc exec {id} /bin/echo it works", "it works\n")
        wait_for(lambda: usage(site, job)["MemoryStats"]["RSS"] > 0 and len(counted()) > before + 20, True)
    numbers = [int(line.split()[-1]) for line in counted()[:-1]]
    assert numbers == list(range(1, len(numbers) + 1)), "the log has a gap"
    assert site.restarts(job) == 0
