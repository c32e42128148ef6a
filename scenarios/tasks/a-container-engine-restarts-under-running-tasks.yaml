# The container runtimes on two nodes stop responding for a while, and one agent restarts during the
# outage. The tasks keep running, and no task is replaced.
format: sim/1
name: a-container-engine-restarts-under-running-tasks

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 6, at: 3s}

timeline:
  - {id: away, at: 20s, do: restart-engine, target: [node(1), node(2)], for: 30s}
  - {id: agent, at: 30s, do: restart, target: node(1), restart: 1s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.away) -> tasks.running(web) == 6"
    - "mark(step.away) -> count(task.started) == 6"
  sometimes:
    - "mark(task.recovered)"
  eventually:
    - "alloc.running(web) == 6"
