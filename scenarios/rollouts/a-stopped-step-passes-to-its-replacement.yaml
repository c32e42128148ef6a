# `alloc stop` hits both allocations of a system job, one of which is the rollout's current step.
# Its replacement is that step now, so the other one must keep its version. Here the step's node
# refuses its part of the plan, and the step goes on running.
format: sim/1
name: a-stopped-step-passes-to-its-replacement

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: agent, type: system, at: 3s, update: {max_parallel: 1, min_healthy_time: 20s}}

timeline:
  - {at: 40s, do: register-job, job: agent}
  - {at: 50s, do: pause-evaluations, target: leader}
  - {at: 51s, do: stop-allocations, target: [node(1), node(2)]}
  - {at: 52s, do: resume-evaluations, target: leader}
  - {at: 53s, do: make-ineligible, target: node(2), for: 10s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.complete(agent) == 2 && alloc.outdated(agent) == 1"]
