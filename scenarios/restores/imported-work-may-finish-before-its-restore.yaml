# Batch work finishes while the new servers are still empty. Its node keeps no finished allocation,
# so it removes the files as usual. The work must not run again after the restore.
format: sim/1
name: imported-work-may-finish-before-its-restore

cluster:
  servers: 3
  nodes: [{count: 2}]
  knobs: {election_timeout: 2s, gc_max_allocs: 0}

load:
  - {job: {id: work, type: batch, count: 2, at: 20s, run_for: 11s}}

timeline:
  - {at: 30s, do: import-cluster, for: 10s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  always: ["count(task.started) <= 2"]
  eventually: ["mark(cluster.replaced) && mark(cluster.released)"]
