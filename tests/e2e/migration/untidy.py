"""Draws what an untidy Nomad cluster is in the middle of. The same seed gives the same story."""
import json
import random
from dataclasses import dataclass, field
from pathlib import Path
from typing import Callable

from harness import wait_for
from plain_site import PlainSite
from workload import template

Step = Callable[[PlainSite], object]

# The tasks themselves report what happens to them.
REPORTER = """say() { echo "$NOMAD_JOB_NAME $V $1 $NOMAD_ALLOC_ID"; }
    trap 'say stop; exit 3' TERM INT QUIT; trap 'say signal' HUP; say start
    %s
    while :; do sleep 3600 & wait $!; done"""
FAILS_ONCE = "[ -e $NOMAD_TASK_DIR/ran ] || { echo > $NOMAD_TASK_DIR/ran; exit 1; }"
NO_RESTART = 'restart {\nattempts = 0\nmode = "fail"\n}\n'
SERVICE = 'network {\nport "http" {}\n}\nservice {\nname = "%s"\nprovider = "nomad"\nport = "http"\n%s\n}\n'
CLOSED_PORT = 'check {\ntype = "tcp"\ninterval = "5s"\ntimeout = "1s"\non_update = "ignore"\n}'
TEMPLATES = [
    '{{ with nomadVar "nomad/jobs" }}{{ .word }}{{ end }}',
    '{{ with nomadVar "nomad/jobs" }}{{ .Metadata.ModifyIndex }}{{ end }}',
    '{{ range nomadService 2 (env "NOMAD_ALLOC_ID") "listed" }}{{ .Port }} {{ end }}',
    '{{ range nomadService "failing" }}{{ .Port }} {{ end }}',
    '{{ range nomadServices }}{{ .Name }} {{ end }}',
    '{{ env "attr.nomad.version" }} {{ env "node.unique.name" }}',
]


@dataclass
class Story:
    """The steps of each list are taken in both clusters. `runs` has the last version of each job file."""
    seed: int
    release: list[int]  # of Nomad
    early: list[Step] = field(default_factory=list)
    settled: list[Step] = field(default_factory=list)
    last_moment: list[Step] = field(default_factory=list)
    during_hold: list[Step] = field(default_factory=list)
    runs: dict[str, int] = field(default_factory=dict)
    topics: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self.dice = random.Random(self.seed)
        self.servers, self.has_node_on_server = self.dice.choice([1, 1, 1, 3]), self.dice.random() < 0.3
        self.hold_seconds = self.dice.choice([0, 20, 90])
        for topic in (self.steady, self.unplaced):
            topic()
        for topic in (self.rollout, self.canary, self.paused, self.failed, self.drain, self.down_node, self.disconnected_node,
                      self.restart_delay, self.reschedule_delay, self.finished_work, self.templates, self.stop_during_hold):
            if self.dice.random() < 0.45:
                topic()
                self.topics.append(topic.__name__)

    def job(self, name: str, group: str = "", script: str = "", task: str = "", type: str = "service", top: str = "",
            update: str = 'min_healthy_time = "1s"', place: str = "main", line_end: str = "\n") -> str:
        driver = self.dice.choice(["raw_exec", "exec"])
        Path(f"{name}.nomad").write_text(f"""variable "v" {{}}
            job "{name}" {{
              type = "{type}"
              {top}
              constraint {{\nattribute = "${{meta.places}}"\noperator = "set_contains"\nvalue = "{place}"\n}}
              group "main" {{
                ephemeral_disk {{ size = 10 }}
                {f"update {{{chr(10)}{update}{chr(10)}}}" if type == "service" else ""}
                {group}
                task "app" {{
                  driver = "{driver}"
                  config {{\ncommand = "/bin/sh"\nargs = ["-c", {json.dumps(REPORTER % script)}]\n}}
                  env {{ V = var.v }}
                  resources {{\ncpu = 20\nmemory = 64\n}}
                  logs {{\nmax_files = 2\nmax_file_size = 1\n}}
                  {task}
                }}
              }}
            }}\n""", newline=line_end)
        self.early.append(self.run(name, 0))
        return name

    def run(self, name: str, version: int) -> Step:
        self.runs[name] = version
        return lambda site: site.cli(f"job run -detach -var v={version} {name}.nomad")

    def roll_out(self, steps: list[Step], name: str, ready: Step) -> None:
        steps += [lambda site: wait_for(lambda: site.deployment(name)["Status"], "successful"), self.run(name, 1),
                  lambda site: wait_for(lambda: site.deployment(name)["JobVersion"] == 1 and ready(site), True)]

    def steady(self) -> None:
        self.job("listed", "count = 3\n" + SERVICE % ("listed", ""), task='kill_signal = "SIGQUIT"\nidentity { file = true }')
        self.job("failing", SERVICE % ("failing", CLOSED_PORT) + "scaling { max = 3 }")
        self.job("windows", task='template {\ndestination = "local/text"\ndata = <<EOT\none\ntwo\nEOT\n}', line_end="\r\n")
        self.job("daemon", type="system")

    def unplaced(self) -> None:
        """Nomad's servers add the most to jobs that use Consul or Vault, which no node here has."""
        check = 'check {\ntype = "http"\npath = "/"\nexpose = true\ninterval = "9s"\ntimeout = "1s"\n}'
        mesh = f'network {{ mode = "bridge" }}\nservice {{\nname = "mesh"\nport = "80"\n{check}\nconnect {{\nsidecar_service {{}}\n}}\n}}'
        self.job("mesh", mesh, place="nowhere")
        if self.release >= [1, 10]:  # with default identities, an older Nomad needs Consul for every template
            self.job("vault", task='vault {}\nservice { name = "vault" }\nidentity {\nname = "other"\naud = ["other"]\nttl = "1h"\n}\n'
                     + template("local/key", '{{ key "colour" }}'), place="nowhere")

    def rollout(self) -> None:
        name = self.job("rollout", "count = 2", update='min_healthy_time = "20s"\nhealthy_deadline = "70s"\nprogress_deadline = "75s"\nauto_revert = true')
        self.roll_out(self.last_moment, name, lambda site: site.running(name, 1) == 1)

    def canary(self) -> None:
        name = self.job("canary", "count = 2", update='min_healthy_time = "1s"\ncanary = 1')
        self.roll_out(self.settled, name, lambda site: site.deployment(name)["TaskGroups"]["main"]["HealthyAllocs"] == 1)

    def paused(self) -> None:
        name = self.job("paused", "count = 2", update='min_healthy_time = "12s"')
        self.roll_out(self.settled, name, lambda site: site.running(name, 1) == 1)
        self.settled.append(lambda site: site.cli(f"deployment pause {site.deployment(name)['ID']}"))

    def failed(self) -> None:
        options = self.dice.choice(["", "canary = 1"])
        name = self.job("failed", "count = 2\n" + NO_RESTART, "[ $V = 0 ] || exit 1",
                        update=f'min_healthy_time = "2s"\nprogress_deadline = "0s"\n{options}')
        self.roll_out(self.settled, name, lambda site: site.deployment(name)["Status"] == "failed")

    def drain(self) -> None:
        name = self.job("drained", 'count = 2\nmigrate { min_healthy_time = "25s" }', place="drained")
        deadline = self.dice.choice(["80s", "1h"])
        self.settled.append(lambda site: wait_for(lambda: site.deployment(name)["Status"], "successful"))
        self.last_moment += [lambda site: site.cli(f"node meta apply -node-id {site.node_id('node1')} places=main,drained"),
                             lambda site: wait_for(lambda: "drained" in site.first.api(f"node/{site.node_id('node1')}")["Meta"]["places"], True),
                             lambda site: site.cli(f"node drain -enable -yes -detach -deadline {deadline} {site.node_id('drained')}"),
                             lambda site: wait_for(lambda: len(site.first.api(f"job/{name}/allocations")) > 2 and site.running(name, 0) == 2, True)]
        self.early.insert(0, lambda site: site.add_node("drained"))

    def lose_node(self, name: str, status: str) -> None:
        self.early.insert(0, lambda site: site.add_node(name))
        self.settled.insert(0, lambda site: site.lose_node(name))
        self.settled.append(lambda site: wait_for(lambda: site.first.api(f"node/{site.node_id(name)}")["Status"], status))

    def down_node(self) -> None:
        if self.dice.random() < 0.5:
            self.job("lost", place="down")
        self.lose_node("down", "down")

    def disconnected_node(self) -> None:
        self.job("away", 'disconnect { lost_after = "1h" }' if self.release >= [1, 8] else 'max_client_disconnect = "1h"', place="away")
        self.lose_node("away", "disconnected")
        self.settled.insert(0, lambda site: wait_for(lambda: site.running("away", 0), 1))

    def restart_delay(self) -> None:
        self.job("delayed", f'restart {{\nattempts = 2\ninterval = "3h"\ndelay = "{self.dice.choice(["150s", "1h"])}"\n}}', FAILS_ONCE, type="batch")

    def reschedule_delay(self) -> None:
        policy = f'reschedule {{\nattempts = 1\ninterval = "3h"\ndelay = "{self.dice.choice(["150s", "1h"])}"\n}}'
        self.job("retried", NO_RESTART + policy, "exit 1", type="batch")

    def finished_work(self) -> None:
        self.job("done", "count = 2", "exit 0", type="batch")
        self.job("long", type="batch")
        self.job("yearly", script="exit 0", type="batch", top='periodic { cron = "0 0 29 2 *" }')
        self.job("worker", script="exit 0", type="batch", top="parameterized {}")
        self.job("setup", script="exit 0", type="sysbatch")
        self.early += [lambda site: site.cli("job periodic force -detach yearly"), lambda site: site.cli("job dispatch -detach worker")]
        finish: Step = lambda site: wait_for(lambda: site.first.api("job/setup")["Status"], "dead")
        self.settled += [finish, self.run("setup", 1), finish, self.run("setup", 2), finish]

    def templates(self) -> None:
        for number, text in enumerate(self.dice.sample(TEMPLATES, 3)):
            mode = self.dice.choice(["", 'change_mode = "signal"\nchange_signal = "SIGHUP"'])
            self.job(f"template{number}", task=template("local/text", text, mode))

    def stop_during_hold(self) -> None:
        self.runs.pop(self.job("stopped"))
        self.during_hold.append(lambda site: site.cli("job stop -detach stopped"))
