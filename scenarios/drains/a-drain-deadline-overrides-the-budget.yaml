# A broken template holds the disruption budget. The drain of all nodes stops no healthy instance
# before its deadline, and all of them at the deadline.
format: sim/1
name: a-drain-deadline-overrides-the-budget

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job: {id: web, at: 3s, count: 3, rolling: true, service: {check: 1s},
          update: {max_parallel: 1, healthy_deadline: 10s, progress_deadline: 20s}}

timeline:
  - {id: go, at: 30s, do: change-templates, job: web, broken: true}
  - {at: 50s, do: drain, target: nodes, deadline: 30s, for: 60s}
  - {id: mend, at: 79s, do: change-templates, job: web}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> mark(step.mend) || service.passing(web) >= 2"]
  eventually: ["service.passing(web) == 3", "alloc.complete(web) == 3"]
