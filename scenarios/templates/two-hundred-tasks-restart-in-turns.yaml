# A template used by two hundred tasks changes. The tasks restart ten at a time, each once, and each
# batch waits until the previous batch passes its checks. A leader change and an agent restart do
# not disturb this order.
format: sim/1
name: two-hundred-tasks-restart-in-turns

cluster:
  servers: {count: 3}
  nodes:
    - {count: 20, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 200, at: 3s, cpu: 500, rolling: true,
          service: {check: 5s, ready_after: 1s, shutdown_delay: 1s}, update: {max_parallel: 10}}

timeline:
  - {id: change, at: 20s, do: change-templates, job: web}
  - {id: crash, at: 35s, do: crash, target: leader, restart: 5s}
  - {id: agent, at: 50s, do: kill, target: node(3), restart: 2s}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 3m}

check:
  always:
    - "mark(step.change) -> tasks.running(web) >= 190 && service.passing(web) >= 190"
    - "count(task.started) <= 400"
  sometimes:
    - "mark(step.change) && service.passing(web) == 190"
  eventually:
    - "count(task.started) == 400"
    - "service.passing(web) == 200"
