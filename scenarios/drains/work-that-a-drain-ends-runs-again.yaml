# A drain's deadline ends three jobs. None counts as complete, and the one whose policy allows it runs
# again on the other node.
format: sim/1
name: work-that-a-drain-ends-runs-again

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: retried, type: batch, at: 8s, run_for: 1m}
  - job: {id: once, type: batch, at: 8s, run_for: 1m, reschedules: false}
  - job: {id: everywhere, type: sysbatch, at: 8s, run_for: 1m}

timeline:
  - {at: 5s, do: drain, target: node(2), for: 10s}
  - {at: 20s, do: drain, target: node(1), deadline: 5s}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 2m}]

check:
  always: ["alloc.complete(retried) -> mark(task.completed)", "tasks.running(retried) <= 1"]
  eventually:
    - "alloc.failed(retried) == 1 && alloc.complete(retried) == 1"
    - "alloc.failed(once) == 1 && alloc.total(once) == 1"
    - "alloc.failed(everywhere) == 1"
