"""Each wait ends by the command that it names, and the commands and metrics show it."""
import json
import os
import re
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from harness import BIN, Federation, Site, wait_for

HERE = Path(__file__).resolve().parent
QUICK = 'update { min_healthy_time = "100ms" }\nmigrate { min_healthy_time = "100ms" }\n'
SLOW_STOP = 'shutdown_delay = "1h"\nservice {\nname = "slow"\nprovider = "nomad"\n}\n'
NO_RETRY = 'restart {\nattempts = 0\nmode = "fail"\n}\nreschedule {\ndelay = "1h"\ndelay_function = "constant"\nunlimited = true\n}\n'
SURGE = 'update {\nmax_surge = 1\nmin_healthy_time = "1h"\nhealthy_deadline = "2h"\nprogress_deadline = "3h"\n}'
DEAF = """network {\nport "http" {}\n}
    service {\nname = "deaf"\nport = "http"\nprovider = "nomad"\ncheck {\ntype = "tcp"\ninterval = "1s"\ntimeout = "1s"\n}\n}"""
FENCED = 'disconnect { stop_on_client_after = "1h" }'
PATIENT = 'disconnect {\nlost_after = "1h"\nreplace = false\n}'
REPLACED = 'disconnect { lost_after = "1h" }\nreschedule { delay = "20m" }'
APART = "constraint { distinct_hosts = true }"
NOWHERE = 'datacenters = ["none"]'
PAIR = "count = 2\n" + QUICK
TRIO = "count = 3\n" + QUICK + NO_RETRY


class Waits:
    def __init__(self, world: Federation) -> None:
        self.server = Site(world, "waits", nodes=2).server
        self.run = self.server.run

    def shell(self, command: str, **settings: str) -> str:
        """Runs the command as an operator would paste it, but with nobody to answer a question."""
        settings |= {"PATH": f"{BIN}:{os.environ['PATH']}", "NOMAD_ADDR": self.server.url}
        done = subprocess.run(["sh", "-c", command], env=settings, text=True, timeout=120, stdin=subprocess.DEVNULL, capture_output=True)
        assert done.returncode == 0, f"{command}: exit {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def file(self, job: str, group: str = QUICK, task: str = "", release: int = 1, more: str = "") -> str:
        path = re.sub(r"\W", "_", job) + ".nomad.hcl"
        Path(path).write_text(f"""job {json.dumps(job)} {{\n{more}\ngroup "main" {{\n{group}\nephemeral_disk {{ size = 10 }}
            task "app" {{
              driver = "raw_exec"
              config {{\ncommand = "/bin/sleep"\nargs = ["1d"]\n}}
              env {{ RELEASE = {release} }}
              resources {{\ncpu = 20\nmemory = 20\n}}
              logs {{\nmax_files = 1\nmax_file_size = 1\n}}
              {task}\n}}\n}}\n}}\n""")
        return path

    def live(self, job: str) -> list[Any]:
        return [one for one in self.server.api("allocations?namespace=*") if (one["JobID"], one["ClientStatus"], one["DesiredStatus"]) == (job, "running", "run")]

    def await_running(self, job: str, count: int = 1) -> list[Any]:
        wait_for(lambda: len(self.live(job)), count)
        return self.live(job)

    def find(self, job: str, kind: str, text: str = "") -> Any:
        wait_for(lambda: any((one["JobID"], one["Kind"]) == (job, kind) and text in one["Reason"] for one in self.listed()), True)
        return next(one for one in json.loads(self.shell(f"drover operator waits -json -kind {kind}")) if one["JobID"] == job and text in one["Reason"])

    def listed(self) -> list[Any]:
        return list(self.server.api("view/waits?namespace=*&limit=1000")["Rows"])

    def end(self, job: str, kind: str, text: str = "") -> None:
        wait = self.find(job, kind, text)
        print(f"{kind}: {wait['Subject']}: {wait['Reason']}\n  {wait['Command']}", flush=True)
        self.shell(wait["Command"])
        wait_for(lambda: [one for one in self.listed() if one["ID"] == wait["ID"]], [])


def predecessor(site: Waits) -> None:
    site.run(f"job run {site.file('next', QUICK + SLOW_STOP)}")
    command = f"drover alloc stop -force {site.await_running('next')[0]['ID']}"
    monitor = site.server.spawn(f"job run {site.file('next', QUICK + SLOW_STOP, release=2)}")
    assert monitor.stdout and any(line.strip() == command for line in monitor.stdout)
    wait = site.find("next", "predecessor")
    status = site.run("job status next")
    assert re.search(r"Serving += 0 of 1, down since \S+ \(\w+s\)", status) and status.count(wait["Reason"]) == 1
    assert command in site.run(f"alloc status {wait['AllocationID']}")
    assert "The job next has been down for" in site.shell("drover operator what-if -seeds 1 -lose-server waits1 || true")
    wait_for(lambda: [site.server.gauges(name, job="next") for name in ("summary.serving", "summary.desired")], [[0], [1]])
    assert site.server.gauges("down_since", job="next")[0] > 0 and site.server.gauges("waits", kind="predecessor")[0] > 0
    site.end("next", "predecessor")
    assert monitor.communicate()[0].count(command) <= 1 and monitor.returncode == 0  # the stop and the start each have one
    wait_for(lambda: site.server.gauges("down_since", job="next"), [0])


def stop_of_a_purged_job(site: Waits) -> None:
    site.run("namespace apply team")
    file = site.file("gone", QUICK + SLOW_STOP, more='namespace = "team"')
    site.run(f"job run {file}")
    first = site.await_running("gone")[0]["ID"]
    assert site.run("job stop -namespace team -purge gone").count(f"drover alloc stop -force -namespace=team {first}") == 1
    assert first in site.run("operator waits -job gone") and "No waits" in site.run("operator waits -job gone -namespace default")
    site.end("gone", "stop")
    site.run(f"job run {file}")
    second = site.await_running("gone")[0]["ID"]
    assert "alloc stop -force" in site.run(f"alloc stop {second}")
    site.run(f"alloc stop -force -namespace=* {second}")
    wait_for(lambda: site.server.api(f"allocation/{second}")["ClientStatus"], "complete")
    site.run("job stop -detach -no-shutdown-delay -namespace team gone")


def start(site: Waits) -> None:
    template = 'template {\ndestination = "local/key"\ndata = "{{ with nomadVar \\"nomad/jobs/needy\\" }}{{ . }}{{ end }}"\n}'
    site.run(f"job run -detach {site.file('needy', task=template)}")
    site.end("needy", "start", "variable")
    site.await_running("needy")
    site.run(f"job run -detach {site.file('deaf', QUICK + DEAF)}")
    site.end("deaf", "start", "to pass")


def pause(site: Waits) -> None:
    site.run(f"job run {site.file('paused')}")
    site.run(f"alloc pause -state=pause -task=app {site.await_running('paused')[0]['ID']}")
    site.end("paused", "pause")


def capacity(site: Waits) -> None:
    job = "-it's;$(big)"  # no shell and no flag parser may read anything into this name
    site.run(f"job run -detach {site.file(job, QUICK + 'count = 3', more=APART)}")
    site.await_running(job, 2)
    site.end(job, "capacity")
    assert len(site.live(job)) == 2
    site.run(f"job run -detach {site.file('nowhere', more=NOWHERE)}")
    site.find("nowhere", "capacity")
    printed = site.shell("drover job status -namespace default nowhere", NOMAD_NAMESPACE="other")
    site.shell(next(line for line in printed.splitlines() if "drover " in line), NOMAD_NAMESPACE="other")
    wait_for(lambda: [one for one in site.listed() if one["JobID"] == "nowhere"], [])


def surge(site: Waits) -> None:
    site.run(f"job run {site.file('surging')}")
    site.run(f"job run -detach {site.file('surging', SURGE, release=2)}")
    site.end("surging", "surge")


def budget(site: Waits) -> None:
    site.run(f"job run {site.file('pair', PAIR, task=SLOW_STOP)}")
    monitor = site.server.spawn("job restart -rolling pair")
    command = site.find("pair", "budget")["Command"]
    assert monitor.stdout and any(line.strip() == command for line in monitor.stdout)
    site.end("pair", "budget")
    site.run("job restart -cancel pair")
    monitor.communicate()


def promotion_and_deployment(site: Waits) -> None:
    canary = 'update {\ncanary = 1\nmin_healthy_time = "100ms"\n}'
    site.run(f"job run {site.file('rolled', canary)}")
    site.run(f"job run -detach {site.file('rolled', canary, release=2)}")
    site.end("rolled", "promotion")
    site.run(f"job run -detach {site.file('rolled', canary, release=3)}")
    site.find("rolled", "promotion")
    deployment = site.server.api("job/rolled/deployment")["ID"]
    site.run(f"deployment pause {deployment}")
    site.end("rolled", "deployment", "paused")
    site.run(f"deployment fail {deployment}")
    site.end("rolled", "deployment", "ended")


def stuck_poststop(site: Waits) -> None:
    file = HERE / "stuck-poststop.nomad.hcl"
    site.run(f"job run -detach {file}")
    site.await_running("shop")
    site.run("job stop -detach shop")
    wait_for(lambda: site.live("shop"), [])
    site.run(f"job run -detach {file}")
    site.await_running("shop")


def poststop_holds_the_name(site: Waits) -> None:
    file = HERE / "poststop-holds-the-name.nomad.hcl"
    site.run("var put nomad/jobs/cms key=1")
    site.run(f"job run -detach {file}")
    site.await_running("cms")
    site.run("var purge nomad/jobs/cms")
    site.run("job stop -detach -purge cms")
    wait_for(lambda: site.live("cms"), [])
    site.run(f"job run -detach {file}")
    site.await_running("cms")


def second_canary(site: Waits) -> None:
    for release in (1, 2, 3):
        site.run(f"job run -var release={release} {HERE}/second-canary.nomad.hcl")
    site.end("edge", "stop")


def clear(site: Waits) -> None:
    for job in site.server.api("jobs"):
        site.run(f"job stop -detach -purge -no-shutdown-delay -- {job['ID']}")
    wait_for(lambda: [one for one in site.server.api("allocations?namespace=*") if one["DesiredStatus"] == "run" and one["ClientStatus"] in ("pending", "running")], [])
    for wait in site.listed():
        site.shell(wait["Command"])
    wait_for(lambda: site.shell("drover operator waits"), "No waits\n")


def one_of_three_has_failed(site: Waits) -> None:
    site.run(f"job run {site.file('trio', TRIO)}")
    failed, healthy, _ = site.await_running("trio", 3)
    site.run(f"alloc signal -s SIGKILL {failed['ID']}")
    site.find("trio", "reschedule")
    reason, node = f"waits for the disruption budget: {failed['Name']} has failed", healthy["NodeID"]
    site.run(f"node drain -enable -yes -detach {node}")
    monitor = site.server.spawn(f"node drain -monitor {node}")
    assert monitor.stdout and any(reason in line for line in monitor.stdout)
    assert reason in site.run("job status trio") and reason in site.run(f"node status {node}")
    assert reason in site.run(f"operator waits -node {node[:8]} -kind drain")
    site.end("trio", "drain")
    assert reason not in monitor.communicate()[0]
    site.run(f"node eligibility -enable {node}")
    site.await_running("trio", 2)
    site.end("trio", "reschedule")
    site.await_running("trio", 3)


def capacity_of_a_replacement(site: Waits) -> None:
    site.run(f"job run {site.file('moved')}")
    nodes = [node["ID"] for node in site.server.api("nodes")]
    for node in nodes:
        site.run(f"node eligibility -disable {node}")
    site.run(f"alloc stop -detach {site.live('moved')[0]['ID']}")
    site.end("moved", "capacity")
    assert site.server.api("job/moved")["TaskGroups"][0]["Count"] == 0
    for node in nodes:
        site.run(f"node eligibility -enable {node}")


def scheduler(site: Waits) -> None:
    site.run("operator scheduler set-config -allow-overlap=true")
    site.run("operator scheduler set-config -pause-eval-broker=true")
    assert re.search(r"Allow Overlap += true", site.run("operator scheduler get-config"))
    assert "Warning: the stop waits for the scheduler" in site.run(f"alloc stop -detach {site.live('trio')[0]['ID']}")
    site.end("trio", "scheduler")
    site.run("operator scheduler set-config -allow-overlap=false")
    assert re.search(r"Allow Overlap += false", site.run("operator scheduler get-config"))
    assert "-kind is" in site.run("operator waits -kind nonsense", 1)


def fence_and_disconnect(site: Waits) -> None:
    first, second = (node["ID"] for node in site.server.api("nodes"))
    site.run(f"node eligibility -disable {second}")
    site.run(f"job run {site.file('fenced', QUICK + FENCED)}")
    site.run(f"job run {site.file('patient', QUICK + PATIENT)}")
    site.run(f"job run {site.file('replaced', QUICK + REPLACED)}")
    site.run(f"node eligibility -enable {second}")
    subprocess.run(["ip", "-n", site.server.api(f"node/{first}")["Name"], "link", "set", "wan", "down"], check=True)
    wait = site.find("replaced", "disconnect")
    assert round((wait["Until"] - wait["Since"]) / 60e9) == 20, wait
    for job, kind in (("patient", "disconnect"), ("fenced", "fence")):
        site.end(job, kind)
        wait_for(lambda: [one["NodeID"] for one in site.live(job)], [second])


def check_waits(world: Federation) -> None:
    site = Waits(world)
    stories = (predecessor, stop_of_a_purged_job, start, pause, capacity, budget, surge, promotion_and_deployment, stuck_poststop, poststop_holds_the_name, second_canary)
    with ThreadPoolExecutor(len(stories)) as pool:
        for work in [pool.submit(story, site) for story in stories]:
            work.result()
    # These concern whole nodes, or the whole cluster.
    for story in (clear, one_of_three_has_failed, capacity_of_a_replacement, scheduler, fence_and_disconnect):
        story(site)
