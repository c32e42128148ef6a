# The leader is cut off and paused, and the others elect another, which gives the lock to a new holder. When the old leader
# wakes, renewals of the old holder wait in its queue. It must not answer them from its memory.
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
