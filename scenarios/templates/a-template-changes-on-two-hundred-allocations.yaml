# A template used by two hundred tasks changes on all nodes at once, and again a moment later. The
# restarts are spread over a minute, and each task restarts once.
format: sim/1
name: a-template-changes-on-two-hundred-allocations

cluster:
  servers: {count: 3}
  nodes:
    - {count: 20, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 200, at: 3s, cpu: 500, update: {max_parallel: 0}}

timeline:
  - {id: change, at: 30s, do: change-templates, job: web, for: 60s}
  - {id: again, after: change + 100ms, do: change-templates, job: web, for: 60s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 1m}

check:
  always:
    - "mark(step.change) -> tasks.running(web) >= 180"
    - "count(task.started) <= 400"
    - "alloc.failed(web) == 0"
  eventually:
    - "count(task.started) >= 390"
    - "tasks.running(web) == 200"
