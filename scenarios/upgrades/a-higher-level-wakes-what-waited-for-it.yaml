# A new cluster stays at feature level 1 while one of its servers is down. Jobs that reserve cores
# are blocked, because level 1 does not support reserved cores. The jobs are placed when the server
# returns and the level rises.
format: sim/1
name: a-higher-level-wakes-what-waited-for-it

cluster:
  servers: 3
  nodes: [{count: 2, memory_nodes: 1}]

load:
  - job: {id: pinned, count: 1, cores: 1, at: 3s}
  - job: {id: everywhere, type: system, cores: 1, at: 3s}

timeline:
  - {at: 200ms, do: crash, target: server(3), restart: 20s}

phases:
  - {name: chaos, for: 30s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "job.blocked(pinned) == 1 && job.blocked(everywhere) == 2"
  eventually:
    - "alloc.running(pinned) == 1 && alloc.running(everywhere) == 2"
