# A replacement that has started has its data. If it is pending again during a restart, a garbage
# collection that was decided before may still take its predecessor.
format: sim/1
name: a-restart-does-not-wait-for-migrated-data

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 3s}}

load:
  - job: {id: web, at: 3s, migrate: true}

timeline:
  - {at: 20s, do: stop-allocations, target: node(1)}
  - {at: 40s, do: stall-disk, target: leader, delay: 2s, for: 10s}
  - {at: 41s, do: restart-tasks, target: node(1)}
  - {at: 42500ms, do: collect-garbage}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["count(garbage.collected) == 1 && alloc.total(web) == 1"]
