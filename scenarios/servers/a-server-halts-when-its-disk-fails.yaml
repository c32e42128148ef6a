# The leader cannot save snapshots for a while, and then fails to sync its log. It halts, and no
# acknowledged write is lost.
format: sim/1
name: a-server-halts-when-its-disk-fails

cluster:
  servers: 3
  knobs: {snapshot_entries: 20}

load:
  - client: {kind: cas-register, count: 2, rate: 10/s}

timeline:
  - {at: 5s, do: fail-snapshots, target: leader, for: 15s}
  - {at: 30s, do: fail-write, target: leader, restart: 5s}

check:
  eventually:
    - "mark(server.snapshot.failed) && count(server.halted) == 1 within 1s of liveness"
