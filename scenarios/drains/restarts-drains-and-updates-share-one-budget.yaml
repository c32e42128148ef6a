# A rolling restart, a drain and an update meet in every pair and order. One of the two instances
# always serves.
format: sim/1
name: restarts-drains-and-updates-share-one-budget

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true, service: {check: 1s, ready_after: 15s},
          update: {max_parallel: 1}}

timeline:
  - {id: go, at: 60s, do: restart-job, job: web}
  - {at: 63s, do: drain, target: "holder(alloc=web[1])", for: 50s}
  - {at: 180s, do: drain, target: "holder(alloc=web[1])", for: 50s}
  - {at: 183s, do: restart-job, job: web}
  - {at: 300s, do: register-job, job: web}
  - {at: 303s, do: restart-job, job: web}
  - {at: 420s, do: restart-job, job: web}
  - {at: 423s, do: register-job, job: web}
  - {at: 540s, do: drain, target: "holder(alloc=web[1])", for: 50s}
  - {at: 543s, do: register-job, job: web}
  - {at: 660s, do: register-job, job: web}
  - {at: 663s, do: drain, target: "holder(alloc=web[1])", for: 50s}

phases: [{name: chaos, for: 13m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> service.passing(web) >= 1"]
  eventually: ["service.passing(web) == 2", "alloc.outdated(web) == 0", "deployment.failed(web) == 0"]
