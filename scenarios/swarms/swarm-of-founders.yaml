# Empty servers form a cluster and admit the others under random faults, and their snapshots get damaged.
# There is never a second cluster, and every server becomes a voter.
format: sim/1
name: swarm-of-founders

cluster:
  servers: {count: 5, bootstrap_expect: 3}
  nodes:
    - {count: 2}
  knobs: {election_timeout: 400ms}

swarm:
  families: [loss, dup, delay, reorder, partition, pause, crash, crash-in-write, slow-disk, small-snapshots, snapshot-damage, disk-errors]
  share: 70%
  stability: {min: 200ms, max: 8s}

load:
  - job: {id: web, count: 2, at: 1s, every: 10s}
  - client: {kind: cas-register, count: 2, rate: 4/s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(server.admitted)"
