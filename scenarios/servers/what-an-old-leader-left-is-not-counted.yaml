# Three servers are partitioned in turn. A leader returns with entries that it never replicated,
# replicates them one by one, and is partitioned again before it adds an entry of its own term. A
# majority then holds the old entries, but a server that led in between may still overwrite them. An
# engine that treats those entries as committed loses acknowledged writes in about one of ten seeds:
# server 1 must be the first leader.
format: sim/1
name: what-an-old-leader-left-is-not-counted

cluster:
  servers: {count: 3}
  knobs: {election_timeout: 200ms, tick: 20ms, request_timeout: 400ms, max_message_bytes: 0,
          max_inflight_messages: 1}

world:
  net:
    default: {delay: exp(min=0.2ms; mean=3ms)}
  disk:
    default: {fsync: uniform(5ms..40ms)}

load:
  - client: {kind: cas-register, count: 32, keys: 32, rate: 200/s}

timeline:
  - {id: lags, at: 2950ms, do: partition, target: server(3), for: 100ms}
  - {id: keeps-its-entries, at: 3s, do: partition, target: server(1), for: 1300ms}
  - {id: led-in-between, at: 3400ms, do: partition, target: server(2), for: 1800ms}
  - {id: passes-them-on, at: 4850ms, do: partition, target: server(1), for: 1500ms}

phases:
  - {name: chaos, for: 6500ms}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(raft.leader.elected) >= 3"
    - "mark(write.acknowledged)"
