# A node is partitioned, and all agents restart every few seconds. The partitioned agent measures
# `stop_on_client_after` from its last contact with a server, and stops its task before the
# replacement starts. The agents that can reach the server stop nothing.
format: sim/1
name: restarts-do-not-extend-stop-on-client-after

cluster:
  servers: {count: 1}
  nodes:
    - {count: 2}

load:
  - job: {id: db, count: 1, at: 1s, disconnect: {stop_on_client_after: 1m}}

timeline:
  - {id: cut, at: 20s, do: partition, target: "holder(alloc=db[0])", for: 3m}
  - {id: again, at: 25s, every: 3s, do: kill, target: nodes}

phases:
  - {name: chaos, for: 4m}

check:
  always:
    - "tasks.running(db) <= 1"
    - "count(task.stopped) <= 1"
  sometimes:
    - "alloc.lost(db) == 1 && tasks.running(db) == 1 && count(task.started) == 1"
  eventually:
    - "count(task.started) == 2"
