# The allocation that restarts with a broken template fails, and its replacement runs but is
# unhealthy. The replacement takes over the restart slot when the template is mended.
format: sim/1
name: a-mended-template-restarts-the-replacement-of-a-failure

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job: {id: web, at: 3s, count: 1, restart_attempts: 0, rolling: true, service: {check: 1s},
          update: {max_parallel: 1, healthy_deadline: 10s, progress_deadline: 20s}}

timeline:
  - {id: go, at: 30s, do: change-templates, job: web, broken: true}
  - {at: 35s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 8m, do: change-templates, job: web}

phases: [{name: chaos, for: 9m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> alloc.total(web) <= 2"]
  eventually: ["service.passing(web) == 1"]
