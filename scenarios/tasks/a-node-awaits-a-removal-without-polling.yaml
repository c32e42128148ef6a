# A restore wants an allocation again that its node is removing slowly. The node asks for a complete
# list once, after the removal.
format: sim/1
name: a-node-awaits-a-removal-without-polling
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 1m}}

load:
  - job: {id: db, at: 20s}

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 40s, do: restore-snapshot}
  - {at: 40s, do: save-snapshot}
  - {at: 40200ms, do: collect-allocations, target: nodes}
  - {at: 40400ms, do: restore-snapshot}

phases:
  - {name: chaos, for: 120s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "mark(cluster.restored)"
  eventually:
    - "tasks.running(db) == 1"
