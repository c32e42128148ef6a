# A job is stopped while the scheduler is paused, so its task runs on. The job shows that wait, and
# the command ends it.
format: sim/1
name: a-stop-waits-for-a-paused-scheduler

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s, count: 1}

timeline:
  - {at: 20s, do: pause-evaluations, target: leader}
  - {at: 22s, do: stop-job, job: web}
  - {at: 30s, do: end-wait, kind: scheduler}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(remedy.scheduler)"]
