# Each leader is partitioned while clients still write to it, so logs grow long uncommitted tails
# that a later term overwrites. Servers restart with those logs, and a few messages, including
# snapshots, arrive seconds late.
format: sim/1
name: swarm-of-elections

cluster:
  servers: {count: 3}
  nodes: [{count: 1}]
  knobs: {election_timeout: 100ms, tick: 20ms, request_timeout: 100ms, snapshot_entries: 8, trailing_entries: 2}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=15ms), reorder: 10%, dup: 10%}

swarm:
  families: [loss, pause, crash, crash-after-append, one-entry-messages, plain-elections, eager-appends]
  share: 60%
  faults: atlas
  stability: {min: 10ms, max: 500ms}

load:
  - client: {kind: cas-register, count: 16, keys: 16, rate: 150/s}

timeline:
  - {id: depose, at: 2s, every: 430ms, do: partition, target: leader, for: 500ms}
  - {id: restart, at: 2s, every: 710ms, do: crash-after-append, target: server(1), restart: 10ms}

phases:
  - {name: chaos, for: 15s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "count(raft.leader.elected) >= 10"
    - "mark(raft.snapshot.sent)"
