# The leader's process is killed every few seconds. Its connections close, so the others elect a new
# leader without waiting for an election timeout of 1 s. In between a follower is killed, which must
# depose nobody.
format: sim/1
name: a-killed-leader-is-replaced-at-once

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, cpu: 4, mem: 8GiB}

load:
  - client: {kind: cas-register, count: 2, keys: 2, rate: 20/s}

timeline:
  - {id: kills, at: 10s, every: 8s, do: kill, target: leader, restart: 1500ms}
  - {at: 14s, every: 8s, do: kill, target: follower, restart: 1500ms}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(raft.leader.elected) >= 7"
  always:
    - "mark(step.kills) -> leader within 300ms"
    - "count(raft.leader.deposed) == 0"
