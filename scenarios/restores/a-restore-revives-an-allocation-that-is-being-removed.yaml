# A node is removing a stopped allocation when a restore wants it to run again. The earlier
# request must not collect it a second time.
format: sim/1
name: a-restore-revives-an-allocation-that-is-being-removed
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 3s, destroy: 5s}}

load:
  - job: {id: db, at: 1s}

timeline:
  - {at: 30s, do: save-snapshot}
  - {at: 31s, do: stop-allocations, target: "holder(alloc=db[0])"}
  - {at: 44s, do: collect-allocations, target: nodes}
  - {at: 44500ms, do: restore-snapshot}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(cluster.restored) -> alloc.complete(db) == 0"
  eventually:
    - "tasks.running(db) == 1"
