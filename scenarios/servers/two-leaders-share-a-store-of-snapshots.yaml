# A leader that is cut off does not step down, so two servers prune one store. One may remove a
# damaged snapshot that the other has just counted.
format: sim/1
name: two-leaders-share-a-store-of-snapshots
seed: 14
budget: {sim: 1h}

cluster:
  servers: 3
  knobs: {snapshot_interval: 7s, plain_elections: true}

timeline:
  - {at: 10s, do: partition, target: leader, for: 5m}

phases:
  - {name: chaos, for: 320s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(snapshot.pruned)"
    - "mark(probe.checks.snapshot_counted_after_its_removal)"
