# `sim crash-points` repeats this run of an upgrade with a crash at every write and send.
format: sim/1
name: crash-points-of-an-upgrade

cluster:
  servers: {count: 3, level: 5}
  nodes: [{count: 2}]
  knobs: {election_timeout: 500ms, tick: 50ms, heartbeat_ttl: 5s}

load:
  - job: {id: web, count: 3, at: 1s}

timeline:
  - {at: 4s, do: upgrade, target: servers, gap: 2s, level: 6}
  - {at: 11s, every: 2s, do: finalize, target: leader}
  - {at: 7s, do: register-job, job: web}

phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 5m}

check:
  eventually:
    - "alloc.running(web) == 3 && cluster.level == 6"
