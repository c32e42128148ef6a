# A machine reboots, and its container runtime answers only after the servers have listed the
# allocation. The agent learns late that the task is gone, and still starts it again.
format: sim/1
name: a-task-that-is-found-lost-late-starts-again

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s}

timeline:
  - {at: 10s, do: lose, target: node(1), for: 2s}
  - {at: 11s, do: restart-engine, target: node(1), for: 8s}
  - {id: listed, at: 17s, do: collect-garbage}

phases: [{name: chaos, for: 1m}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(step.listed) && count(task.recovery_failed) == 0"
    - "mark(task.recovery_failed)"
  eventually:
    - "tasks.running(web) == 1 && alloc.total(web) == 1"
