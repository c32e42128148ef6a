# Node agents run under random faults: their requests queue up in paused servers, their disks fill,
# and they restart. A terminal status never changes, a batch allocation is complete only if its task
# succeeded, and a task that must run alone never runs twice at once.
format: sim/1
name: swarm-of-nodes

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 4s}

world:
  tasks: {start: uniform(10ms..2s)}

swarm:
  families: [loss, delay, reorder, partition, pause, crash, node-loss, agent-crash, full-disk, slow-disk, slow-plans]
  share: 60%
  faults: atlas
  stability: {min: 1s, max: 45s}

load:
  - job: {id: work, type: batch, count: 2, copies: 6, apart: 12s, at: 1s, run_for: 10s, restart_attempts: 1}
  - job: {id: once, type: batch, count: 1, copies: 3, apart: 20s, at: 2s, run_for: 30s, disconnect: {stop_on_client_after: 10s}}
  - job: {id: db, type: service, count: 2, at: 3s, disconnect: {stop_on_client_after: 10s}}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(task.completed)"
