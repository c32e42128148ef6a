# A node under disk pressure is marked down, and returns while its lost allocation has no replacement yet.
# It keeps the data until another node can take the work.
format: sim/1
name: a-returning-node-keeps-awaited-data

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: db, at: 8s, migrate: true}

timeline:
  - {at: 5s, do: drain, target: node(2), for: 130s}
  - {at: 15s, do: make-ineligible, target: node(1)}
  - {at: 20s, do: partition, target: node(1), for: 50s}
  - {at: 20s, do: disk-pressure, target: node(1), for: 140s}

phases: [{name: chaos, for: 160s}, {name: liveness, converge: 2m}]

check:
  always: ["count(data.left_behind) == 0"]
  sometimes: ["mark(data.fetched)"]
