# With stop_on_client_after, the replacement waits although the cut-off node is purged and
# collected.
format: sim/1
name: a-purge-of-a-cut-off-node-is-no-fence
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}
  - {at: 42s, do: purge-node, target: "holder(alloc=db[0])"}
  - {at: 45s, do: collect-garbage}
  - {at: 50s, do: register-job, job: db, in_place: true}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.cut) -> count(task.started) >= 2 within 170s"
  eventually:
    - "tasks.running(db) == 1"
