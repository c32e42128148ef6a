# `sim crash-points` repeats this run of a deployment with a crash at every write and send.
format: sim/1
name: crash-points-of-a-deployment

cluster:
  servers: {count: 3}
  nodes: [{count: 2}]
  knobs: {election_timeout: 500ms, tick: 50ms, heartbeat_ttl: 5s}

load:
  - job: {id: web, count: 3, at: 1s}

timeline:
  - {at: 8s, do: register-job, job: web}

phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 5m}

check:
  eventually:
    - "alloc.current(web) == 3 && job.revision(web) == 2"
