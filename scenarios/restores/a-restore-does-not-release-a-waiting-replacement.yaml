# A replacement waits for a cut-off node, and a restore drops it. The first answer to its node lists
# only changes, and no wait. The replacement must not start.
format: sim/1
name: a-restore-does-not-release-a-waiting-replacement
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: db, at: 1s}
  - job: {id: agent, type: system, at: 1s}

timeline:
  - {at: 30s, do: save-snapshot}
  - {at: 31s, do: partition, target: "holder(alloc=db[0])", for: 6s}
  - {at: 32s, do: drain, target: "holder(alloc=db[0])", ignore_system: true}
  - {at: 35s, do: restore-snapshot}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
  eventually:
    - "tasks.running(db) == 1"
