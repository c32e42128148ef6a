# An allocation is preempted while its update in place is being planned, and the preemptor soon
# frees the room again. The plan must not tell the allocation to run again.
format: sim/1
name: a-plan-does-not-undo-a-preemption

cluster:
  servers: 1
  nodes: [{count: 1, mem: 8GiB}, {count: 1, mem: 1GiB}]
  knobs: {schedulers: 2, nodes_per_lane: 1}
world: {scheduler: {plan: 4s}}

load:
  - job: {id: web, at: 3s, priority: 20, mem: 5GiB}
  - job: {id: urgent, type: system, at: 30s, priority: 80, mem: 5GiB, restart_attempts: 0}

timeline:
  - {at: 33s, do: register-job, job: web, in_place: true}
  - {at: 35s, do: exit-tasks, target: node(1), code: 1}
  - {at: 36s, do: stop-job, job: urgent}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["job.version(web) == 1 && alloc.complete(web) == 1"]
