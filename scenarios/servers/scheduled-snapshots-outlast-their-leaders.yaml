# Leaders come and go, and their store fails and damages files. A sound snapshot always remains.
format: sim/1
name: scheduled-snapshots-outlast-their-leaders

cluster: {servers: 3, nodes: [{count: 1}], knobs: {snapshot_interval: 10s}}

timeline:
  - {every: 35s, do: crash, target: leader, restart: 5s}
  - {at: 50s, do: jump-clock, target: leader, by: 24h, for: 30s}

phases: [{name: chaos, for: 240s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(snapshot.pruned)"
