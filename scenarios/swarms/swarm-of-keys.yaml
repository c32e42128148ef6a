# Root keys are rotated by age and by hand, and servers get a key file, under random faults. Every server
# can open every variable at all times.
format: sim/1
name: swarm-of-keys

cluster:
  servers: {count: 3}
  knobs: {election_timeout: 400ms, key_rotation: 8s}

swarm:
  families: [key-rotation, key-file, loss, delay, partition, pause, crash, crash-after-append, small-snapshots, slow-disk]
  share: 60%
  stability: {min: 200ms, max: 10s}

load:
  - client: {kind: variable-writer, count: 3, keys: 12, rate: 6/s}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(key.removed)"
