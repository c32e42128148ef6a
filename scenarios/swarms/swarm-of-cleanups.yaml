# Operators restart, signal, pause and collect tasks while cleanups are slow and agents crash. Nothing
# starts before a cleanup has ended, collected work does not run again, and nothing is left behind.
format: sim/1
name: swarm-of-cleanups

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, bridge: true}
  knobs: {election_timeout: 400ms}

swarm:
  families: [slow-cleanups, task-requests, node-garbage, agent-crash, node-loss, task-exit, partition, pause, crash, delay, slow-disk, slow-steps]
  share: 60%
  stability: {min: 1s, max: 12s}

load:
  - job: {id: work, type: batch, count: 2, copies: 8, apart: 7s, at: 1s, run_for: 3s}
  - job: {id: web, count: 3, at: 1s, every: 20s, network: bridge, update: {max_parallel: 3}}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(task.network.ended)"
