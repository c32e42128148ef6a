# Operators work while machines fail. Nodes are drained and made ineligible; jobs are scaled,
# reverted and dispatched; garbage is collected; templates change; container runtimes restart; disks
# fill up. In every combination, nothing runs twice, nothing stays blocked while there is capacity,
# and each job ends up as it was last specified.
format: sim/1
name: swarm-of-operators

cluster:
  servers: {count: 3}
  nodes:
    - {count: 6, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 3s, request_timeout: 5s}

world:
  tasks: {pull: "uniform(100ms..4s)", pull_fail: 5%}

swarm:
  families: [drain, eligibility, scale, revert, dispatch, garbage, engine-restart, full-disk, template-change,
             crash, delay, node-loss, agent-crash, task-exit, slow-plans, followers-plan]
  share: 50%
  faults: atlas
  stability: {min: 500ms, max: 15s}

load:
  - job: {id: web, type: service, count: 4, at: 1s}
  - job: {id: shop, type: service, count: 3, at: 2s, every: 25s, update: {max_parallel: 1, min_healthy_time: 1s}}
  - job: {id: order, type: batch, count: 1, at: 4s, parameterized: true, run_for: 3s}
  - job: {id: chore, type: batch, count: 3, at: 5s, run_for: 8s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(garbage.collected)"
