# A cut-off machine is suspended for longer than stop_on_client_after. Its monotonic clock has stood
# still, so the agent must notice the gap on its wall clock.
format: sim/1
name: a-resumed-node-stops-its-copy-at-once
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}
  - {at: 41s, do: suspend, target: "holder(alloc=db[0])", for: 170s}
  - {id: resumed, at: 211s, do: collect-garbage}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "mark(step.resumed) -> tasks.running(db) == 1 within 5s"
  sometimes:
    - "tasks.running(db) == 2"
  eventually:
    - "tasks.running(db) == 1"
