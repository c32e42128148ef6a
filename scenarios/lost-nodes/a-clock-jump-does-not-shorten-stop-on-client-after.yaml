# The servers' clocks jump past the end of the wait, and the leader changes. The new leader starts
# the wait again.
format: sim/1
name: a-clock-jump-does-not-shorten-stop-on-client-after
budget: {sim: 1h}

cluster: {servers: 3, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 2m}}

timeline:
  - {id: cut, at: 40s, do: partition, target: "holder(alloc=db[0])", for: 5m}
  - {id: jump, when: "alloc.lost(db) == 1", do: jump-clock, target: servers, by: 1h}
  - {after: jump + 5s, do: kill, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "mark(step.cut) -> count(task.started) >= 2 within 200s"
  eventually:
    - "tasks.running(db) == 1"
