# One restore drops an allocation, so its node stops it. A second one shows it as running. The node
# keeps no ended allocations, but must first report this end again.
format: sim/1
name: a-restored-orphan-is-reported-before-its-removal

cluster: {servers: 1, nodes: [{count: 1}], knobs: {gc_max_allocs: 0}}

load:
  - job: {id: web, count: 2, at: 3s}

timeline:
  - {at: 20s, do: save-snapshot}
  - {at: 25s, do: stop-allocations, target: nodes}
  - {at: 49s, do: stall-disk, target: leader, for: 2s}
  - {at: 50s, do: restore-snapshot}
  - {at: 50100ms, do: save-snapshot}
  - {at: 80s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["count(cluster.restored) == 2"]
  eventually: ["tasks.running(web) == 2"]
