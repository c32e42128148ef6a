# The schema migration of version 2 takes 15 seconds. The rollout must still meet its deadlines.
# To see it fail, replace "run_for: 15s" by "run_for: 40s".
format: sim/1
name: slow-migration
cluster:
  servers: 1
  nodes: [{count: 2, rack: a}, {count: 2, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - id: release
    at: 30s
    do: register-job
    file: api.hcl
    vars: {version: 2, max_parallel: 2}
    tasks: [{name: migrate, run_for: 15s}]
phases:
  - {name: chaos, for: 90s}
check:
  always: ["!deployment.failed(api)"]
  eventually: ["deployment.successful(api) == 2"]
