# Two dispatches reach the leader in the same millisecond. Each gets a job of its own.
format: sim/1
name: simultaneous-dispatches-make-two-jobs
cluster: {servers: 1, nodes: [{count: 1}]}
load:
  - job: {id: task, type: batch, at: 1s, parameterized: true, run_for: 3s}
timeline:
  - {at: 10s, do: dispatch, job: task, token: a}
  - {at: 10s, do: dispatch, job: task, token: b}
phases: [{name: chaos, for: 15s}, {name: liveness, converge: 2m}]
check:
  sometimes: ["count(job.dispatched) == 2"]
  eventually: ["job.children.dead(task) == 2"]
