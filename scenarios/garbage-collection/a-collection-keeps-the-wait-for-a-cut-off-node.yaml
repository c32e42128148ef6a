# With stop_on_client_after, the wait for a lost allocation survives a purge of its job and a
# collection.
format: sim/1
name: a-collection-keeps-the-wait-for-a-cut-off-node
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}
  - {id: purge, when: "alloc.lost(db) == 1", do: stop-job, job: db, purge: true}
  - {after: purge + 2s, do: collect-garbage}
  - {after: purge + 5s, do: register-job, job: db}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.cut) -> count(task.started) >= 2 within 170s"
  eventually:
    - "tasks.running(db) == 1"
