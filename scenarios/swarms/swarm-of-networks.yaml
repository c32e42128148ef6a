# Messages are dropped, held and replayed by their kind. Links clog and saturate, and partitions form
# rings and bridges. Some seeds encode every message as on the wire.
format: sim/1
name: swarm-of-networks

cluster:
  servers: {count: 5}
  nodes: [{count: 2}]
  knobs: {election_timeout: 1s, tick: 250ms, heartbeat_ttl: 5s}

swarm:
  families: [filter, replay, clog, bandwidth, partial-partition, wire, small-snapshots, crash]
  share: 35%
  stability: {min: 200ms, max: 8s}

load:
  - job: {id: web, count: 2, at: 1s, every: 20s}
  - client: {kind: cas-register, count: 2, keys: 1, rate: 3/s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(message.held) && mark(message.replayed)"
