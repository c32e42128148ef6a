# `sim crash-points` repeats this run of a drain with a crash at every write and send.
format: sim/1
name: crash-points-of-a-drain

cluster:
  servers: {count: 3}
  nodes: [{count: 2}]
  knobs: {election_timeout: 500ms, tick: 50ms, heartbeat_ttl: 5s}

load:
  - job: {id: web, count: 3, at: 1s}

timeline:
  - {at: 6s, do: drain, target: node(1), deadline: 12s}

phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 5m}

check:
  eventually:
    - "alloc.running(web) == 3 && node.allocs(1) == 0"
