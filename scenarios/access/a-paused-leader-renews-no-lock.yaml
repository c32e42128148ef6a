# The leader is partitioned and paused. The other servers elect a new leader, which grants the lock
# to a new holder. When the old leader resumes, renewals from the old holder are in its queue. The
# old leader must not grant them from its stale state.
format: sim/1
name: a-paused-leader-renews-no-lock

cluster:
  servers: 3

load:
  - client: {kind: lock-holder, count: 3, rate: 1/2s}

timeline:
  - {id: cut, at: 20s, every: 50s, do: partition, target: leader, for: 30s}
  - {id: nap, at: 20s, every: 50s, do: pause, target: leader, for: 15s}

phases:
  - {name: chaos, for: 10m}

check:
  sometimes:
    - "mark(server.paused)"
    - "mark(lock.expired)"
