# A rollout is paused after its first step. Crashed and drained instances are replaced with their
# own version, and the rollout finishes once it is resumed.
format: sim/1
name: a-halted-rollout-spreads-to-no-replacement

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job: {id: web, at: 3s, count: 4, restart_attempts: 0, service: {check: 1s, ready_after: 15s},
          update: {max_parallel: 1}}

timeline:
  - {at: 60s, do: register-job, job: web}
  - {id: go, at: 65s, do: pause-deployment, job: web}
  - {at: 90s, do: crash, target: nodes, restart: 40s, gap: 60s}
  - {at: 6m, do: drain, target: node(2), deadline: 0s, for: 30s}
  - {at: 380s, do: collect-garbage}
  - {id: resume, at: 8m, do: resume-deployment, job: web}

phases: [{name: chaos, for: 9m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> mark(step.resume) || alloc.current(web) <= 1"]
  eventually: ["alloc.current(web) == 4"]
