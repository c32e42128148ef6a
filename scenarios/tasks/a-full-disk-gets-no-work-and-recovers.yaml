# The only node's disk is full. A task that the node cannot persist fails, and nothing more is
# placed on the node. Once the disk has space, the node takes the waiting work without an agent
# restart.
format: sim/1
name: a-full-disk-gets-no-work-and-recovers

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, cpu: 4, mem: 8GiB}

load:
  - job: {id: old, type: service, count: 2, at: 3s}
  - job: {id: early, type: service, count: 1, at: 22s}
  - job: {id: new, type: service, count: 2, at: 40s}
  - job: {id: each, type: system, at: 40s}

timeline:
  - {id: full, at: 20s, do: fill-disk, target: node(1), for: 60s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 5m}

check:
  always:
    - "mark(step.full) -> tasks.running(old) == 2"
    - "alloc.failed(new) == 0 && alloc.failed(each) == 0"
  sometimes:
    - "alloc.failed(early) >= 1"
    - "job.blocked(new) == 1"
  eventually:
    - "alloc.running(new) == 2 && alloc.running(early) == 1 && alloc.running(each) == 1"
