# Services run under random faults: agents are killed, nodes are lost and partitioned, servers
# crash, tasks exit, checks fail and templates change. No service instance outlives its task, and at
# the end the catalog matches the running tasks.
format: sim/1
name: swarm-of-services

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 3s, request_timeout: 5s}

swarm:
  families: [loss, delay, reorder, partition, pause, crash, node-loss, agent-crash, task-exit, small-snapshots,
             slow-steps, scale, drain, garbage, engine-restart, template-change]
  share: 60%
  faults: atlas
  stability: {min: 300ms, max: 20s}

load:
  - job: {id: web, type: service, count: 4, at: 1s, every: 35s, restart_attempts: 3,
          service: {check: 2s, ready_after: 1s, shutdown_delay: 1s}}
  - job: {id: db, type: service, count: 2, at: 2s, restart_attempts: 3, service: {of: group, check: 3s, restart_limit: 3},
          disconnect: {lost_after: 1m}}
  - job: {id: proxy, type: service, count: 4, at: 3s, restart_attempts: 3, rolling: true, service: {}}

timeline:
  - {every: 23s, do: fail-checks, target: node(random), for: 4s}
  - {every: 31s, do: partition, target: node(random), for: 18s}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "service.passing(web) >= 4"
    - "mark(task.check.failed)"
