# An evaluation of low priority goes ahead after 30 s, although the clock was set back meanwhile.
format: sim/1
name: a-starved-evaluation-ignores-the-wall-clock

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: first, priority: 80, copies: 2, at: 6s, cpu: 10, mem: 16MiB}
  - job: {id: low, priority: 20, at: 7s, cpu: 10, mem: 16MiB}
  - job: {id: high, priority: 80, copies: 20, at: 8s, cpu: 10, mem: 16MiB}

timeline:
  - {at: 5s, do: jump-clock, target: leader, by: 10m, for: 10s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(clock.jumped)"
