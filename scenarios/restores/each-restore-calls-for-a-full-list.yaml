# A node asks for all of its allocations after each restore, however many there are in a row.
format: sim/1
name: each-restore-calls-for-a-full-list

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2, at: 2s}

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 20s, every: 25s, do: restore-snapshot}

phases: [{name: chaos, for: 400s}, {name: liveness, converge: 5m}]

check:
  eventually: ["alloc.running(web) == 2"]
