# A system job fails on a node whose disk is briefly full. The job runs on that node again after the
# node has re-registered.
format: sim/1
name: a-restart-brings-a-failed-system-job-back

cluster:
  servers: {count: 1}
  nodes:
    - {count: 2}

load:
  - job: {id: edge, type: system, at: 12s}

timeline:
  - {id: full, at: 10s, do: fill-disk, target: node(1), for: 5s}
  - {id: again, at: 17s, do: kill, target: node(1)}

check:
  sometimes:
    - "alloc.failed(edge) >= 1"
  eventually:
    - "alloc.running(edge) == 2"
