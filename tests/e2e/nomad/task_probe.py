"""What tasks observe under each driver, as root and not."""
import re
from pathlib import Path
from typing import Any

from harness import IMAGE, Site, wait_for
from observations import Observations, job_of, task_of

PROBE = (Path(__file__).resolve().parent / "probe.sh").read_text()
UUID = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"
NOTE = "note() { echo $NOMAD_TASK_NAME $1 >>$NOMAD_ALLOC_DIR/data/notes; }; "
# The main task ends slowly, so that a sidecar that gets its signal too early ends before it.
SERVE = NOTE + """for s in INT TERM; do trap "sleep $0; note $s; exit" $s; done; trap 'note HUP' HUP
    sleep $0; note starts; while :; do sleep 0.2; done"""


def without_ids(name: str, value: str) -> str:
    if name.endswith(("_TOKEN", "SHORT_ALLOC_ID")):
        return "set"
    value = re.sub(r"/run/site\d/", "DATA/", re.sub(UUID, "ID", value))
    return re.sub(r"\b[23]\d{4}\b", "PORT", re.sub(r"10\.1\.1\.\d", "IP", value)) if name.endswith("_http") else value


class Probe:
    def __init__(self, site: Site, driver: str, user: str) -> None:
        self.site, self.server, self.driver, self.user = site, site.server, driver, user

    def task(self, name: str, *arguments: str, **keys: Any) -> Any:
        task = task_of(name, *arguments) | {"Driver": self.driver, "User": self.user} | keys
        if self.driver == "docker":
            task["Config"] |= {"image": IMAGE, "network_mode": "none"}
            task["User"] = {"root": "0", "nobody": "65534"}[task["User"]]
        if (self.driver, self.user) == ("exec", "root"):
            task["User"] = "administrator"
        return task

    def allocation(self, job: str) -> Any:
        return next(iter(self.server.api(f"job/{job}/allocations")), {})

    def read(self, job: str, path: str) -> list[str]:
        return self.server.send(f"client/fs/cat/{self.allocation(job)['ID']}?path=alloc/{path}").text.splitlines()

    def surroundings(self) -> Observations:
        job = f"probe-{self.driver}-{self.user}"
        templates = [{"EmbeddedTmpl": PROBE, "DestPath": "local/probe.sh"}, {"EmbeddedTmpl": "a", "DestPath": "secrets/password"},
                     {"EmbeddedTmpl": "FROM_TEMPLATE={{ env `NOMAD_TASK_DIR` }}", "DestPath": "local/settings", "Envvars": True}]
        prepare = task_of("prepare", "echo hello; touch $NOMAD_ALLOC_DIR/data/order") | {"Lifecycle": {"Hook": "prestart"}}
        probe = self.task("probe", ". $NOMAD_TASK_DIR/probe.sh; sleep 2; echo end=", Templates=templates, Meta={"my-key": "a"},
                          Env={"FROM_JOB": "${node.datacenter} ${NOMAD_ALLOC_INDEX}"}, Identity={"Name": "default", "Env": True, "File": True})
        self.server.api("jobs", job_of(job, "batch", [prepare, probe], Networks=[{"DynamicPorts": [{"Label": "http"}]}]))
        wait_for(lambda: self.allocation(job).get("ClientStatus") in ("complete", "failed"), True)
        assert self.allocation(job)["ClientStatus"] == "complete", [
            event["DisplayMessage"] for task in self.allocation(job)["TaskStates"].values() for event in task["Events"]]
        pairs = (line.partition("=") for line in self.read(job, "logs/probe.stdout.0"))
        return {name: without_ids(name, value) for name, _, value in pairs if name != "end"}

    def order(self) -> Observations:
        job = f"order-{self.driver}-{self.user}"
        self.server.api("jobs", job_of(job, "service", [
            self.task("before", NOTE + "note runs", Lifecycle={"Hook": "prestart"}),
            self.task("sidecar", SERVE, "0", Lifecycle={"Hook": "prestart", "Sidecar": True}),
            self.task("main", SERVE, "2"),
            self.task("after", NOTE + "note runs", Lifecycle={"Hook": "poststop"})]))
        id, seen = self.site.running(job)["ID"], list[str]()

        def notes(count: int) -> list[str]:
            wait_for(lambda: len(self.read(job, "data/notes")), len(seen) + count)
            seen[:] = self.read(job, "data/notes")
            return seen[-count:]
        found = {"last start": notes(3)[-1]}
        self.server.api(f"client/allocation/{id}/signal", {"Task": "main", "Signal": "SIGHUP"})
        found["signal"] = notes(1)[0]
        self.server.api(f"client/allocation/{id}/restart", {})
        found["order of a restart"] = ", ".join(one for one in notes(4) if "starts" not in one)
        self.site.stop_job(job)
        return found | {"order of a stop": ", ".join(notes(3))}

    def observe(self) -> Observations:
        return {f"{self.driver} as {self.user}: {name}": value for name, value in (self.surroundings() | self.order()).items()}
