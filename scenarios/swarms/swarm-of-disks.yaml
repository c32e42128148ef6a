# Disks are damaged in every way, but only a minority at a time. A server that refuses its disk joins
# again as a new server. No acknowledged write is lost.
format: sim/1
name: swarm-of-disks

cluster:
  servers: {count: 3}
  knobs: {election_timeout: 1s, tick: 250ms, heartbeat_ttl: 5s}

swarm:
  families: [torn, rot, misdirect, lost-write, fsync-lie, wipe, disk-swap, disk-rollback, disk-stall,
             server-disk-full, disk-errors, snapshot-damage, small-snapshots, crash]
  share: 35%
  stability: {min: 200ms, max: 8s}

load:
  - client: {kind: cas-register, count: 2, keys: 1, rate: 3/s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(disk.refused) && mark(server.replaced) && mark(register.written)"
