# A forward step of the wall clock looks like a suspension. The servers answer, so the task with
# stop_on_client_after keeps running.
format: sim/1
name: a-clock-step-on-a-node-stops-nothing
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {at: 40s, do: jump-clock, target: nodes, by: 1h}
  - {at: 60s, do: strobe-clock, target: nodes, by: 24h, for: 30s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "count(task.stopped) == 0"
  eventually:
    - "tasks.running(db) == 1"
