# The smallest group that survives a loss, on slow disks, with processes that die in the middle of a
# write and are back before anybody has missed them. A vote, an acknowledgement or a count that comes
# before its write, or that is forgotten by it, does the most harm here: one liar of three is enough.
format: sim/1
name: swarm-of-three

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 200ms, tick: 20ms, heartbeat_ttl: 4s, request_timeout: 3s}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=3ms)}
  disk:
    default: {fsync: uniform(5ms..60ms)}

swarm:
  families: [loss, dup, delay, reorder, partition, pause, crash, crash-after-append, crash-in-write,
             one-entry-messages, tiny-inflight, small-snapshots, snapshot-parts,
             slow-disk, slow-steps, plain-elections,
             eager-appends, early-apply, followers-plan]
  share: 50%
  faults: atlas
  stability: {min: 50ms, max: 4s}

load:
  - job: {id: web, type: service, count: 2, at: 1s, every: 5s}
  - client: {kind: cas-register, count: 4, keys: 2, rate: 40/s}

phases:
  - {name: chaos, for: 30s}
  - {name: liveness, converge: 4m}

check:
  sometimes:
    - "mark(write.acknowledged)"
