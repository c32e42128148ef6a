# A machine is off, and stop_on_client_after would delay the replacement for half an hour. The
# operator ends the wait.
format: sim/1
name: an-operator-fences-a-dead-node
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 30m}}

timeline:
  - {at: 40s, do: crash, target: "holder(alloc=db[0])", restart: 2m}
  - {id: fence, at: 100s, do: fence-node, target: nodes}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "count(task.started) == 2 -> mark(step.fence)"
    - "mark(step.fence) -> tasks.running(db) == 1 within 3s"
  eventually:
    - "tasks.running(db) == 1"
