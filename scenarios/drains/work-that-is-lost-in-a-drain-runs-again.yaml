# A node is lost just before its drain's deadline, so it never reports the end of its batch work.
format: sim/1
name: work-that-is-lost-in-a-drain-runs-again

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: report, type: batch, at: 8s, run_for: 1m}

timeline:
  - {at: 5s, do: drain, target: node(2), for: 10s}
  - {at: 20s, do: drain, target: node(1), deadline: 5s}
  - {at: 24s, do: lose, target: node(1), for: 2m}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 2m}]

check:
  eventually: ["count(task.completed) == 1 && alloc.total(report) == 2"]
