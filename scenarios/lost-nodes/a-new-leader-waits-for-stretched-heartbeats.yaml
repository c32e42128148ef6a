# A large fleet gets a long time between its heartbeats: here 6 to 12 s, and up to 400 s with 10,000 nodes.
# That is longer than failover_heartbeat_ttl (here 3 s), and a new leader must still mark no living node as down.
format: sim/1
name: a-new-leader-waits-for-stretched-heartbeats

cluster:
  servers: 3
  nodes: [{count: 300}]
  knobs: {heartbeat_ttl: 1s}

load:
  - job: {id: web, count: 100, at: 5s}

timeline:
  - {at: 30s, do: crash, target: leader}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  always: ["count(task.started) <= 100"]
  sometimes: ["count(task.started) == 100"]
