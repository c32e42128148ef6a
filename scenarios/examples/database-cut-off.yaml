# The database's node is cut off. The database comes back elsewhere, and never runs twice.
# To see it fail, replace "stop_after: 30s" by "stop_after: 0s".
format: sim/1
name: database-cut-off
cluster:
  servers: 3
  nodes: [{count: 2}]
load:
  - job: {file: postgres.hcl, vars: {stop_after: 30s}, at: 3s}
timeline:
  - {id: cut, at: 20s, do: partition, target: "holder(alloc=postgres[0])", for: 2m}
phases:
  - {name: chaos, for: 140s}
check:
  # The servers cannot see what runs on that node, so this counts the processes.
  always: ["tasks.running(postgres) <= 1"]
  eventually: ["tasks.running(postgres) == 1 within 100s of cut"]
