# A server wakes from a pause, stands for election, and becomes a follower again in the same step,
# because refusals of its earlier candidacy were waiting. It has not been silent.
format: sim/1
name: a-candidacy-may-end-within-one-step
seed: 1

cluster: {servers: 3, nodes: [], knobs: {election_timeout: 1s, tick: 250ms}}

timeline:
  - {at: 3s, every: 5100ms, do: pause, target: server(1), for: 5s}
  - {at: 3s, every: 4200ms, do: pause, target: server(2), for: 4100ms}
  - {at: 3s, every: 3700ms, do: pause, target: server(3), for: 2500ms}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.checks.candidacy_within_one_step)"]
