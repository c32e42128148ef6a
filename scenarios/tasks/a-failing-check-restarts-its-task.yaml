# The health checks on one node fail briefly, which restarts nothing. Then they fail for longer,
# which restarts every task on that node. An instance receives no traffic while its check fails.
format: sim/1
name: a-failing-check-restarts-its-task

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: system, at: 3s, restart_attempts: 5, service: {check: 2s, restart_limit: 3}}

timeline:
  - {id: moment, at: 20s, do: fail-checks, target: node(1), for: 3s}
  - {id: longer, at: 40s, do: fail-checks, target: node(1), for: 7s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "mark(step.longer) || count(task.started) <= 4"
    - "service.stale(web) == 0 within 3s"
    - "alloc.failed(web) == 0"
  sometimes:
    - "!mark(step.longer) && mark(step.moment) && service.instances(web) == 4 && service.passing(web) == 3"
  eventually:
    - "count(task.started) == 5"
    - "service.passing(web) == 4"
