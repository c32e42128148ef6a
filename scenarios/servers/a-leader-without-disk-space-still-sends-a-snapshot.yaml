# A leader keeps no large snapshot in memory, and saves one when a follower needs it. Here it cannot
# save one while the follower returns. It must send the snapshot all the same.
format: sim/1
name: a-leader-without-disk-space-still-sends-a-snapshot

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, cpu: 4, mem: 8GiB}
  knobs: {snapshot_entries: 60, trailing_entries: 5, snapshot_part_bytes: 512}

load:
  - client: {kind: cas-register, count: 2, keys: 2, rate: 40/s}

timeline:
  - {at: 4s, do: crash, target: follower, restart: 12s}
  - {at: 15s, do: fail-snapshots, target: leader, for: 40s}
  - {id: later, at: 30s, do: pause, target: node(1), for: 1ms}

phases:
  - {name: chaos, for: 35s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "mark(server.snapshot.failed)"
  always:
    - "mark(step.later) -> mark(raft.snapshot.sent)"
