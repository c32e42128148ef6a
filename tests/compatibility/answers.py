#!/usr/bin/env python3
"""The fields and types of an agent's answers. `answers.py DROVER FILE` records those of a release."""
import collections
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
import probes

SERVICE = """job "web" {
  meta { owner = "shop" }
  constraint {
    attribute = "${attr.kernel.name}"
    value     = "linux"
  }
  update { min_healthy_time = "0s" }
  group "main" {
    scaling { max = 3 }
    network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      provider = "nomad"
      tags     = ["a"]
    }
    task "main" {
      driver = "mock_driver"
      config { run_for = "1h" }
      env { A = "b" }
    }
  }
}"""
TASKS = [{"Name": "main", "Driver": "mock_driver", "Config": {"run_for": "1ms"}}]
GROUPS = [{"Name": "main", "Tasks": TASKS}]

# What these hold depends on the machine or on the moment, so only their presence counts.
OPAQUE = {"Attributes", "ClassEligibility", "Details", "Devices", "DiskStats", "Drivers.raw_exec", "Processors",
          "NodeResources.Networks", "NodeNetworks", "ReservableCpuCores", "Resources.Networks", "Scores", "Links"}

READS = """jobs jobs?meta=true jobs/statuses job/web job/web/versions job/web/versions?diffs=true job/web/summary
job/web/allocations job/web/evaluations job/web/deployments job/web/deployment job/web/scale job/web/services
job/web/actions job/web/submission?version=0 job/nightly job/encode job/encode/summary job/big/evaluations
allocations allocations?resources=true allocation/:alloc allocation/:alloc/services evaluations evaluations/count
evaluation/:eval evaluation/:eval/allocations deployments deployment/:deployment deployment/allocations/:deployment
nodes nodes?resources=true node/:node node/:node/allocations node/pools node/pool/edge node/pool/default/nodes
node/pool/default/jobs namespaces namespace/team scaling/policies scaling/policy/:policy services service/web
vars var/shop/db regions status/leader status/peers agent/members agent/health agent/self
operator/raft/configuration operator/scheduler/configuration operator/autopilot/configuration
operator/autopilot/health operator/keyring/keys acl/policies acl/policy/readers acl/tokens acl/token/self acl/roles
client/fs/ls/:alloc client/fs/stat/:alloc?path=alloc client/metadata volumes?type=csi plugins?type=csi""".split()


def add_shape(value, path, shape):
    """Notes the JSON type at each path. The elements of a list share the path `LIST[]`."""
    kinds = {dict: "object", list: "list", str: "string", bool: "bool", int: "number", float: "number"}
    if any(path.endswith("." + name) for name in OPAQUE):
        value = None
    shape[path].add(kinds.get(type(value), "null"))
    if isinstance(value, dict):
        for name, member in value.items():
            add_shape(member, f"{path}.{name}", shape)
    elif isinstance(value, list):
        for element in value:
            add_shape(element, path + "[]", shape)


class Session:
    """The same requests for every release. A route that a release lacks has no answer."""

    def __init__(self, agent):
        self.agent, self.written, self.sent = agent, {}, {}
        probes.wait_for(lambda: agent.json("/v1/status/leader"))
        if agent.ask("GET", "/v1/jobs")[0] != 200:  # 0.2.0 has no access control
            agent.token = probes.wait_for(lambda: self.write("acl/bootstrap"))["SecretID"]
        assert probes.wait_for(lambda: [one for one in agent.json("/v1/nodes") or [] if one["Status"] == "ready"])
        self.write_objects()
        self.run_jobs()
        for context, prefix in (("jobs", "web"), ("jobs", "nothing"), ("volumes", "")):
            self.write("search", {"Context": context, "Prefix": prefix}, f"{context} {prefix}".strip())
        self.write("search/fuzzy", {"Context": "jobs", "Text": "web"})

    def write(self, route, body=None, label=""):
        answer = self.agent.json("/v1/" + route, body, "PUT", may_be_empty=True)
        if answer is not None:
            self.written[f"PUT {route} {label}".strip()] = answer
        if body is not None:
            self.sent[route] = body
        return answer

    def write_objects(self):
        self.write("namespace", {"Name": "team", "Meta": {"a": "b"}, "Capabilities": {"DisabledTaskDrivers": ["exec"]}})
        self.write("node/pools", {"Name": "edge", "SchedulerConfiguration": {"SchedulerAlgorithm": "spread"}})
        if self.agent.token:
            assert probes.wait_for(lambda: self.write("var/shop/db", {"Items": {"user": "shop"}}))
            self.write("acl/policy/readers", {"Name": "readers", "Rules": 'namespace "default" { policy = "read" }'})
            self.write("acl/role", {"Name": "staff", "Policies": [{"Name": "readers"}]})
            self.write("acl/token", {"Type": "client", "Policies": ["readers"], "ExpirationTTL": "1h"})

    def run_jobs(self):
        read = self.agent.json
        job = self.write("jobs/parse", {"JobHCL": SERVICE, "Canonicalize": True})
        self.write("validate/job", {"Job": job})
        self.write("job/web/plan", {"Job": job, "Diff": True})
        registered = self.write("jobs", {"Job": job, "Submission": {"Source": SERVICE, "Format": "hcl2"}})
        too_big = [{"Name": "main", "Tasks": [{**TASKS[0], "Resources": {"MemoryMB": 100_000_000}}]}]
        for more in ({"ID": "nightly", "Periodic": {"Specs": ["0 0 1 1 *"], "SpecType": "cron"}},
                     {"ID": "encode", "ParameterizedJob": {"MetaOptional": ["a"]}},
                     {"ID": "big", "TaskGroups": too_big}):
            assert read("/v1/jobs", {"Job": {"Type": "batch", "TaskGroups": GROUPS, **more}}), more
        self.write("job/encode/dispatch", {"Meta": {"a": "b"}})
        self.write("job/nightly/periodic/force")
        assert probes.wait_for(lambda: (read("/v1/job/web/deployment") or {}).get("Status") == "successful")
        assert probes.wait_for(lambda: [one["ClientStatus"] for one in read("/v1/allocations")].count("complete") >= 2)
        self.write("job/web/scale", {"Target": {"Group": "main"}, "Message": "a note"})
        self.write("job/web/evaluate")
        allocation = read("/v1/job/web/allocations")[0]
        self.names = {":alloc": allocation["ID"], ":node": allocation["NodeID"], ":eval": registered["EvalID"],
                      ":deployment": read("/v1/job/web/deployment")["ID"],
                      ":policy": read("/v1/scaling/policies")[0]["ID"]}

    def answers(self, reads=READS):
        """By route: the answers to the session's writes, and to these reads."""
        answers = dict(self.written)
        for route in reads:
            target = route
            for name, value in self.names.items():
                target = target.replace(name, value)
            if (answer := self.agent.json("/v1/" + target)) is not None:
                answers["GET " + route] = answer
        return answers

    def shapes(self):
        """By route: the types at each path."""
        answers = self.answers()
        shapes = {route: collections.defaultdict(set) for route in answers}
        for route, answer in answers.items():
            add_shape(answer, "$", shapes[route])
        return shapes


def to_text(shapes):
    """A line for each object: the route, the object's path, and its members as NAME=TYPE|TYPE."""
    lines = collections.defaultdict(list)
    for route, shape in shapes.items():
        for path, types in shape.items():
            parent, dot, name = path.rpartition(".")
            lines[route, parent + dot].append(f"{name}={'|'.join(sorted(types))}")
    return "".join("\t".join((*key, *sorted(members))) + "\n" for key, members in sorted(lines.items()))


def from_text(text):
    shapes = collections.defaultdict(dict)
    for line in text.splitlines():
        route, parent, *members = line.split("\t")
        for name, _, types in (member.rpartition("=") for member in members):
            shapes[route][parent + name] = set(types.split("|"))
    return shapes


def losses(then, now):
    """What a program that was written for `then` would miss. A value that was null may have any type."""
    found = []
    for route, shape in then.items():
        if route not in now:
            found.append(f"{route}: no answer")
            continue
        for path, types in shape.items():
            today = now[route].get(path)
            # Which rows of a list have a null depends on the moment.
            allowed = types | {"null"} if "[]" in path else types
            if not today:
                found.append(f"{route}: {path} is gone")
            elif types != {"null"} and (types - today - {"null"} or today - allowed):
                found.append(f"{route}: {path} was {'|'.join(sorted(types))} and is {'|'.join(sorted(today))}")
    return found


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="answers") as folder:
        running = probes.Agent(probes.Program(sys.argv[1], folder))
        try:
            Path(sys.argv[2]).write_text(to_text(Session(running).shapes()))
        finally:
            running.close()
