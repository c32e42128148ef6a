# Tests two kinds of mutual exclusion under random faults: a variable lock while leaders are
# partitioned and paused, and the slots of a rolling restart while its template is broken and
# garbage collection runs. The cluster starts at feature level 1.
format: sim/1
name: swarm-of-exclusions

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, memory_nodes: 1}

swarm:
  families: [delay, reorder, agent-crash, small-snapshots, garbage]
  share: 40%
  stability: {min: 2s, max: 20s}

load:
  - job: {id: pinned, count: 1, cores: 1, at: 1s}
  - job: {id: web, count: 4, at: 12s, rolling: true, restart_attempts: 0, service: {check: 1s, restart_limit: 2},
          update: {max_parallel: 1}}
  - client: {kind: lock-holder, count: 3, rate: 1/2s}

timeline:
  - {at: 200ms, do: crash, target: server(3), restart: 8s}
  - {at: 30s, do: change-templates, job: web, broken: true}
  - {at: 35s, every: 20s, do: collect-garbage}
  - {at: 50s, every: 40s, do: partition, target: leader, for: 30s}
  - {at: 50s, every: 40s, do: pause, target: leader, for: 15s}
  - {at: 140s, do: change-templates, job: web}

phases:
  - {name: chaos, for: 170s}
  - {name: liveness, converge: 20m}

check:
  sometimes:
    - "mark(lock.acquired)"
