# An allocation with stop_on_client_after is placed on a dead machine, and is lost. The machine
# returns and reports that it has nothing of it, which ends the wait.
format: sim/1
name: a-returned-node-ends-the-wait-for-what-it-never-had
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: db, at: 12s, disconnect: {stop_on_client_after: 30m}}

timeline:
  - {id: crash, at: 10s, do: crash, target: node(1), restart: 1m}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "mark(step.crash) -> tasks.running(db) == 1 within 70s"
  sometimes:
    - "alloc.lost(db) == 1"
  eventually:
    - "tasks.running(db) == 1"
