# With stop_on_client_after, a drain places the replacement at once. It starts only when the cut-off
# node has had the time to stop its copy.
format: sim/1
name: a-drain-of-a-cut-off-node-waits-for-its-stop
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}
  - {at: 45s, do: drain, target: "holder(alloc=db[0])"}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.cut) -> count(task.started) >= 2 within 170s"
  eventually:
    - "tasks.running(db) == 1"
