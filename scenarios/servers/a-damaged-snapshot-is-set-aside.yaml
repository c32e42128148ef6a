# A server's newest snapshot is damaged. The server starts from the one before it and the log.
format: sim/1
name: a-damaged-snapshot-is-set-aside

cluster:
  servers: 3
  knobs: {snapshot_entries: 20, trailing_entries: 100}

load:
  - client: {kind: cas-register, count: 2, rate: 10/s}

timeline:
  - {at: 30s, do: damage-snapshot, target: server(2)}
  - {at: 30s, do: restart, target: server(2), restart: 1s}

check:
  always:
    - "!mark(server.refused.snapshot)"
  eventually:
    - "mark(server.snapshot.fell_back) within 1s of liveness"
