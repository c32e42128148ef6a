"""Seeded sequences of operations on jobs, and what users see after each."""
import random
import time
from typing import Any

from harness import Site
from observations import Observations, job_of, task_of

STEPS, JOBS_PER_ROUND = 9, 10
QUICKLY = {"MaxParallel": 2, "MinHealthyTime": 10**8, "HealthCheck": "task_states"}


class Sequence:
    def __init__(self, site: Site, seed: int) -> None:
        self.server, self.id, self.draw = site.server, f"job-{seed}", random.Random(seed)
        self.type = self.draw.choice(["service", "service", "service", "batch", "system"])
        self.count = 1 if self.type == "system" else self.draw.randint(1, 3)
        self.canaries = self.draw.choice([0, 1]) if self.type == "service" else 0
        self.edits = {"update": 0, "update in place": 0}
        self.known: set[str] = set()
        self.last: Any = {}

    def job(self) -> Any:
        task = task_of("app", f"exec sleep {3600 + self.edits['update']}") | {"KillTimeout": 10**9 + self.edits["update in place"]}
        task["LogConfig"]["Disabled"] = True
        return job_of(self.id, self.type, [task], Count=self.count, Migrate=QUICKLY if self.type == "service" else None,
                      Update=None if self.type == "batch" else QUICKLY | {"Canary": self.canaries, "Stagger": 10**8})

    def read(self, part: str = "") -> Any:
        try:
            return self.server.api(f"job/{self.id}{part}") or {}
        except OSError:
            return {}

    def draw_operation(self) -> str:
        return self.draw.choice(["run", "update", "update", "update in place", "scale", "scale", "stop", "purge"] + ["promote"] * 3 * self.canaries)

    def perform(self, operation: str) -> str:
        if operation == "scale":
            count = self.draw.randint(0, 1 if self.type == "system" else 4)
            response = self.server.send(f"job/{self.id}/scale", {"Count": count, "Target": {"Group": "main"}})
        elif operation == "promote":
            id = self.read("/deployment").get("ID", "none")
            response = self.server.send(f"deployment/promote/{id}", {"DeploymentID": id, "All": True})
        elif operation in ("stop", "purge"):
            response = self.server.send(f"job/{self.id}?purge={str(operation == 'purge').lower()}", method="DELETE")
        else:
            self.edits[operation] = self.edits.get(operation, 0) + 1
            response = self.server.send("jobs", self.job())
        return "accepted" if response.status == 200 else "refused"

    def outcome(self, allocations: list[Any], counts_new: bool) -> str:
        """Leaves out the nodes, because the programs break ties differently."""
        job, live = self.read(), [one for one in allocations if one["JobID"] == self.id]
        new = f", {sum(one['ID'] not in self.known for one in live)} new" if counts_new else ""
        self.known |= {one["ID"] for one in live}
        running = " ".join(sorted(one["Name"][-3:] + "old" * (one["JobVersion"] != job.get("Version")) for one in live)) or "nothing"
        deploys = ", deploys" if self.read("/deployment").get("Status") == "running" else ""
        return f"{'runs' if job else 'is unknown, and runs'} {running}{new}{deploys}"

    def version_step(self) -> tuple[str, str]:
        before, self.last = self.last, self.read()
        is_same = all(before.get(key) == self.last.get(key) for key in ("Stop", "TaskGroups"))
        return f"new version {'without' if is_same else 'with'} a change", str(before.get("Version") != self.last.get("Version"))


def settled_allocations(site: Site, quiet_seconds: float) -> list[Any]:
    """Returns the live allocations, once nothing is in progress and nothing has changed for a while."""
    last, changed_at, deadline = None, 0.0, time.monotonic() + 90
    while True:
        live = [one for one in site.server.api("allocations?task_states=false") if one["ClientStatus"] in ("pending", "running")]
        indexes = [one["ModifyIndex"] for one in live + site.server.api("deployments")]
        is_busy = any((one["ClientStatus"], one["DesiredStatus"]) != ("running", "run") for one in live)
        if indexes != last or is_busy or any(node["Drain"] for node in site.server.api("nodes")):
            last, changed_at = indexes, time.monotonic()
        if time.monotonic() > min(changed_at + quiet_seconds, deadline):
            return live
        time.sleep(0.3)


def drain(site: Site, name: str, quiet_seconds: float) -> None:
    id = next(node["ID"] for node in site.server.api("nodes") if node["Name"] == name)
    site.server.api(f"node/{id}/drain", {"DrainSpec": {"Deadline": 2 * 10**9}})
    settled_allocations(site, quiet_seconds)
    site.server.api(f"node/{id}/eligibility", {"Eligibility": "eligible"})


def run_round(site: Site, number: int, quiet_seconds: float = 3) -> Observations:
    """The sequences of a round run side by side, and share a drain and a collection."""
    sequences = [Sequence(site, number * JOBS_PER_ROUND + i) for i in range(JOBS_PER_ROUND)]
    draw, found = random.Random(number), Observations()
    shared = {0: "run"} | dict(zip(draw.sample(range(2, STEPS), 2), ("drain", "collect")))
    for step in range(STEPS):
        operations = [shared.get(step) or one.draw_operation() for one in sequences]
        answers = ["accepted"] * len(sequences)
        if shared.get(step) == "drain":
            drain(site, draw.choice(site.nodes).name, quiet_seconds)
        elif shared.get(step) == "collect":
            site.server.api("system/gc", method="PUT")
        else:
            answers = [one.perform(operation) for one, operation in zip(sequences, operations)]
        live = settled_allocations(site, quiet_seconds)
        for one, operation, answer in zip(sequences, operations, answers):
            name, (kind, is_new) = f"{one.type} {one.id}: step {step}, {operation}", one.version_step()
            found[name] = f"{answer}; {one.outcome(live, operation != 'drain')}"
            if operation in ("scale", "stop", "run"):
                found[f"{name}, {kind}"] = is_new
            if (one.type, operation) == ("batch", "drain"):  # the programs differ here, so the job begins anew
                one.perform("purge")
                one.id, one.last = one.id + "b", {}
    for one in sequences:
        one.perform("purge")
    settled_allocations(site, 0.5)
    return found
