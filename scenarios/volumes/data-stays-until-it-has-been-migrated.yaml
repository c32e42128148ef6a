# A node under disk pressure is drained while no other node can take its work. It keeps the data until
# the replacement is placed and has fetched it, also across a restart of its agent.
format: sim/1
name: data-stays-until-it-has-been-migrated

cluster: {servers: 1, nodes: [{count: 2}], knobs: {acl: true}}

world: {tasks: {fetch: 20s}}

load:
  - job: {id: db, at: 8s, migrate: true}

timeline:
  - {at: 5s, do: drain, target: node(2), for: 45s}
  - {at: 20s, do: disk-pressure, target: node(1), for: 100s}
  - {at: 30s, do: drain, target: node(1)}
  - {at: 60s, do: kill, target: node(1), restart: 1s}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 2m}]

check:
  always: ["count(data.left_behind) == 0"]
  sometimes: ["mark(data.broken_off)"]
  eventually: ["count(data.fetched) == 1 && alloc.running(db) == 1"]
