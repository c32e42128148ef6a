# `system gc` chooses a down node while that node's heartbeat waits for the server's disk.
# The node stays.
format: sim/1
name: a-collection-spares-a-returning-node

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2, at: 1s}

timeline:
  - {at: 40s, do: partition, target: node(1), for: 40s}
  - {at: 79s, do: stall-disk, target: server(1), for: 26s}
  - {at: 104s, do: collect-garbage}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 2m}]

check:
  sometimes: ["mark(garbage.collected)"]
