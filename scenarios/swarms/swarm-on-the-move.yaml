# Servers change their addresses at random, while stopped or running, and one server may be far from
# the others. Crashes, pauses and partitions occur as well, and a server that moves while a peer
# cannot reach it must still be found. All servers may move before any learns a new address, so they
# join through host names, which resolve to the current addresses.
format: sim/1
name: swarm-on-the-move

cluster:
  servers: {count: 3, retry_join: names}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 600ms, heartbeat_ttl: 4s, request_timeout: 5s}

swarm:
  families: [move, distance, loss, delay, partition, pause, crash, node-loss, agent-crash, small-snapshots]
  share: 60%
  faults: atlas
  stability: {min: 100ms, max: 8s}

load:
  - job: {id: web, type: service, count: 2, at: 1s, every: 20s}
  - client: {kind: cas-register, count: 4, keys: 2, rate: 40/s}
  - client: {kind: watcher, count: 10, rate: 20/s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 4m}

check:
  sometimes:
    - "mark(write.acknowledged)"
