# The servers collect garbage while a replacement fetches its data. The old allocation stays.
format: sim/1
name: a-collection-keeps-migrating-data

cluster: {servers: 1, nodes: [{count: 2}]}

world: {tasks: {fetch: 20s}}

load:
  - job: {id: db, at: 1s, migrate: true}

timeline:
  - {at: 30s, do: drain, target: "holder(alloc=db[0])"}
  - {at: 40s, do: collect-garbage}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 2m}]

check:
  always: ["count(data.left_behind) == 0"]
  sometimes: ["mark(data.fetched)"]
