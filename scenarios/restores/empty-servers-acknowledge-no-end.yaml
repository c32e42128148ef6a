# All servers are lost, and tasks end before their node has heard of that. The empty servers must not
# acknowledge those ends, or the node deletes the files of allocations that a restore brings back.
format: sim/1
name: empty-servers-acknowledge-no-end

cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {gc_max_allocs: 1}

load:
  - job: {id: work, type: batch, count: 3, run_for: 1h, at: 3s}

timeline:
  - {at: 15s, do: save-snapshot}
  - {at: 20s, do: replace-servers}
  - {at: 20010ms, do: exit-tasks, target: nodes, code: 0}
  - {at: 60s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 5m}]

check:
  always: ["!mark(cluster.restored) -> !mark(allocation.collected)"]
  sometimes: ["mark(cluster.restored) && alloc.complete(work) == 3"]
