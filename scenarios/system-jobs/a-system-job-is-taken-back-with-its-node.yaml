# A node is partitioned for longer than its heartbeat TTL and returns before `lost_after`. Its
# allocation of a system job is kept, although the allocation on the other node has the same name.
format: sim/1
name: a-system-job-is-taken-back-with-its-node

cluster:
  servers: 1
  nodes: [{count: 2}]

load:
  - job: {id: edge, type: system, at: 1s, disconnect: {lost_after: 5m}}

timeline:
  - {id: cut, at: 10s, do: partition, target: node(1), for: 35s}

check:
  always:
    - "count(task.started) <= 2"
  sometimes:
    - "alloc.unknown(edge) == 1"
  eventually:
    - "alloc.running(edge) == 2 && alloc.returned(edge) == 1"
