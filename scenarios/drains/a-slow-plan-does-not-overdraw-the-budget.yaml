# A drain uses the disruption budget while the plan of an update is computed, and then the leader
# crashes. The update waits for the drain.
format: sim/1
name: a-slow-plan-does-not-overdraw-the-budget

cluster: {servers: 3, nodes: [{count: 4}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true, service: {check: 1s, ready_after: 15s},
          update: {max_parallel: 1}}

timeline:
  - {id: go, at: 60s, do: register-job, job: web}
  - {at: 61s, do: drain, target: "holder(alloc=web[1])", for: 50s}
  - {at: 68s, do: crash, target: leader, restart: 5s}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> service.passing(web) >= 1"]
  eventually: ["service.passing(web) == 2", "alloc.outdated(web) == 0"]
