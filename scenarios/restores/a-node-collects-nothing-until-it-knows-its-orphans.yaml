# Work that the snapshot lacks finishes just after the restore. The node has heard of the restore,
# but still waits for the complete list. It keeps no finished allocations, yet these files stay.
format: sim/1
name: a-node-collects-nothing-until-it-knows-its-orphans

cluster: {servers: 1, nodes: [{count: 1}], knobs: {gc_max_allocs: 0}}
world: {net: {default: {delay: 500ms}}}

load:
  - job: {id: web, at: 2s, count: 1}
  - job: {id: report, at: 15s, type: batch, count: 1, run_for: 14646ms}

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 30s, do: restore-snapshot}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(probe.client.collection_awaits_list_after_restore)"]
