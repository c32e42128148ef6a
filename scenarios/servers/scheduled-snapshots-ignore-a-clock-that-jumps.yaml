# The leader's wall clock is ahead for a moment, between a save and its verification. The next save
# must still wait for the interval.
format: sim/1
name: scheduled-snapshots-ignore-a-clock-that-jumps

cluster: {servers: 1, nodes: [{count: 1}], knobs: {snapshot_interval: 20s}}

timeline:
  - {at: 5s, every: 1700ms, do: jump-clock, target: leader, by: 14s, for: 800ms}

phases: [{name: chaos, for: 300s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(snapshot.pruned) && mark(clock.jumped)"]
