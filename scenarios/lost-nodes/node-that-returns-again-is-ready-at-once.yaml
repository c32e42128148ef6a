# A node that returns reports its allocations at once, and is then ready without waiting for its
# next heartbeat. That must also hold when it returns a second time. Scheduling is paused by then,
# so no changed allocation prompts the report.
format: sim/1
name: node-that-returns-again-is-ready-at-once
seeds: 1..3
cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {heartbeat_ttl: 20s}
load:
  - job: {id: web, count: 1, disconnect: {lost_after: 1h}}
timeline:
  - {at: 10s, do: partition, target: node(1), for: 80s}
  - {at: 140s, do: pause-evaluations, target: leader}
  - {at: 150s, do: partition, target: node(1), for: 80s}
  - {at: 290s, do: resume-evaluations, target: leader}
phases:
  - {name: chaos, for: 300s}
  - {name: liveness, converge: 1m}
check:
  sometimes: ["nodes.ready == 0"]
