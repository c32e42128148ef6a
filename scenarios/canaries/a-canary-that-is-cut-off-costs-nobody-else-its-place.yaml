# A canary's node is disconnected for minutes. The replacement counts as the same canary, not as an
# extra one. All healthy allocations keep running, and exactly one canary remains at the end.
format: sim/1
name: a-canary-that-is-cut-off-costs-nobody-else-its-place

cluster:
  servers: {count: 3}
  nodes:
    - {count: 5, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shop, type: service, count: 3, at: 5s, distinct_hosts: true, disconnect: {lost_after: 10m},
          update: {max_parallel: 1, canary: 1, min_healthy_time: 2s, progress_deadline: 20m}}

timeline:
  - {id: spare, at: 2s, do: make-ineligible, target: node(4)}
  - {id: reserve, at: 2s, do: make-ineligible, target: node(5)}
  - {id: open, at: 18s, do: make-eligible, target: node(4)}
  - {id: change, at: 20s, do: register-job, job: shop}
  - {id: more, at: 28s, do: make-eligible, target: node(5)}
  - {id: cut, at: 30s, do: partition, target: node(4), for: 3m}

phases:
  - {name: chaos, for: 5m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "job.version(shop) == 0 || alloc.outdated(shop) == 3"
  sometimes:
    - "alloc.unknown(shop) == 1 && alloc.running(shop) == 4"
  eventually:
    - "alloc.outdated(shop) == 3 && alloc.running(shop) == 4"
