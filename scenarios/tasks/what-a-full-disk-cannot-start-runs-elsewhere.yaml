# A node's disk is full when a job is submitted. The allocations that the node cannot start are
# placed elsewhere, and its running tasks continue. Once the disk has space and the agent has
# restarted, the node accepts work again.
format: sim/1
name: what-a-full-disk-cannot-start-runs-elsewhere

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: old, type: service, count: 6, at: 3s}
  - job: {id: new, type: service, count: 6, at: 25s, restart_attempts: 0}

timeline:
  - {id: full, at: 20s, do: fill-disk, target: node(1), for: 30s}
  - {id: agent, at: 60s, do: restart, target: node(1), restart: 1s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 5m}

check:
  always:
    - "mark(step.full) -> tasks.running(old) == 6"
  sometimes:
    - "alloc.failed(new) >= 1"
  eventually:
    - "alloc.running(new) == 6"
    - "alloc.running(old) == 6"
