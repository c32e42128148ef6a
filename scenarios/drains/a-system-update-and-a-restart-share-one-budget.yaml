# A system job is updated and restarted at once, in both orders. Only one node at a time is out of
# service.
format: sim/1
name: a-system-update-and-a-restart-share-one-budget

cluster: {servers: 3, nodes: [{count: 4}]}

load:
  - job: {id: web, at: 3s, type: system, service: {check: 1s, ready_after: 8s},
          update: {max_parallel: 1}}

timeline:
  - {id: go, at: 60s, do: register-job, job: web}
  - {at: 63s, do: restart-job, job: web}
  - {at: 180s, do: restart-job, job: web}
  - {at: 183s, do: register-job, job: web}

phases: [{name: chaos, for: 5m}, {name: liveness, converge: 10m}]

check:
  always: ["mark(step.go) -> service.passing(web) >= 3"]
  eventually: ["service.passing(web) == 4", "alloc.outdated(web) == 0"]
