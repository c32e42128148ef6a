# The cluster has more work than capacity: short batch jobs queue for four small nodes, while
# planning and task stops are slow, tasks fail, and nodes drain or die. Placements compete with each
# other, and every allocation that ends must unblock waiting work.
format: sim/1
name: swarm-of-crowds

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 2, mem: 4GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 2s, request_timeout: 5s}

world:
  scheduler: {plan: "uniform(10ms..900ms)"}
  tasks: {pull: "uniform(10ms..2s)", stop: "uniform(0ms..4s)"}

swarm:
  families: [drain, scale, node-loss, partition, agent-crash, task-exit, crash, slow-disk, followers-plan]
  share: 50%
  faults: atlas
  stability: {min: 500ms, max: 12s}

load:
  - job: {id: web, type: service, count: 3, at: 1s, cpu: 100, restart_attempts: 0}
  - job: {id: small, type: batch, count: 24, at: 2s, cpu: 500, run_for: 2s}
  - job: {id: medium, type: batch, count: 12, at: 2s, cpu: 900, run_for: 5s}
  - job: {id: large, type: batch, count: 6, at: 2s, every: 19s, cpu: 1300, run_for: 3s}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "job.blocked(large) >= 1"
