# An operator fails a deployment, and its allocations are collected. The failed deployment must
# stay, or the next evaluation would start the rollout again.
format: sim/1
name: garbage-collection-resumes-no-failed-rollout

cluster: {nodes: [{count: 2}]}

load:
  - job: {id: web, count: 3, at: 3s, update: {canary: 1}}

timeline:
  - {at: 10s, do: register-job, job: web}
  - {at: 15s, do: fail-deployment, job: web}
  - {id: gc, at: 25s, every: 5s, do: collect-garbage}
  - {at: 40s, do: make-ineligible, target: nodes, for: 2s}

check:
  always: ["mark(step.gc) -> alloc.current(web) == 0 && deployment.failed(web) == 1"]
  sometimes: ["mark(garbage.collected)"]
