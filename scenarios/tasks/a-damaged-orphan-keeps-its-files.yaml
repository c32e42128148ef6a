# A restore orphans an allocation, and then its record is damaged. The agent no longer knows whose
# files these are, so it must keep them.
format: sim/1
name: a-damaged-orphan-keeps-its-files

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job: {id: web, at: 10s, count: 1}

timeline:
  - {at: 5s, do: save-snapshot}
  - {at: 20s, do: restore-snapshot}
  - {at: 21s, every: 1s, do: rot, target: nodes, optional: true}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["tasks.running(web) == 1"]
