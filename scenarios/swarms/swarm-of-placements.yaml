# Combines everything that moves allocations: disconnected nodes, dead machines, failing tasks,
# drains, canaries, new job versions, new counts and garbage collection. In every combination, no
# allocation name is used twice, finished work does not run again, and each job ends up as
# specified.
format: sim/1
name: swarm-of-placements

cluster:
  servers: {count: 3}
  nodes:
    - {count: 7, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 3s, request_timeout: 5s}

swarm:
  families: [loss, delay, pause, node-loss, agent-crash, task-exit, slow-plans, followers-plan]
  share: 50%
  faults: atlas
  stability: {min: 500ms, max: 20s}

load:
  - job: {id: web, type: service, count: 3, at: 1s, every: 70s, distinct_hosts: true,
          disconnect: {lost_after: 40s, reconcile: keep_original},
          update: {max_parallel: 1, min_healthy_time: 2s}}
  - job: {id: shop, type: service, count: 3, at: 2s, every: 50s, restart_attempts: 0,
          disconnect: {lost_after: 10m, reconcile: longest_running},
          update: {max_parallel: 2, canary: 1, auto_promote: true, min_healthy_time: 2s}}
  - job: {id: blue, type: service, count: 2, at: 3s, every: 80s,
          disconnect: {lost_after: 2m},
          update: {max_parallel: 2, canary: 2, auto_promote: true, min_healthy_time: 1s}}
  - job: {id: plain, type: service, count: 4, at: 4s, disconnect: {lost_after: 1m, reconcile: keep_replacement}}
  - job: {id: chore, type: batch, count: 4, at: 5s, run_for: 45s, disconnect: {lost_after: 5m}}
  - job: {id: errand, type: batch, count: 2, at: 6s, every: 60s, run_for: 20s}

timeline:
  - {id: sweep, every: 31s, do: collect-garbage}
  - {id: cut, every: 43s, do: partition, target: node(3), for: 25s}
  - {id: cut-longer, every: 71s, do: partition, target: node(6), for: 50s}
  - {id: empty, every: 47s, do: drain, target: node(2)}
  - {id: refill, every: 59s, do: undrain, target: node(2)}
  - {id: leave, every: 61s, do: drain, target: node(5)}
  - {id: return, every: 67s, do: undrain, target: node(5)}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 15m}

check:
  sometimes:
    - "mark(garbage.collected)"
