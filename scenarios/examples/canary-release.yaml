# A canary of version 2 waits for an operator, and the leader dies right after the promotion.
# To see it fail, replace "version: 2, canary: 1" by "version: 2, canary: 0".
format: sim/1
name: canary-release
cluster:
  servers: 3
  nodes: [{count: 2, rack: a}, {count: 2, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: release, at: 30s, do: register-job, file: api.hcl, vars: {version: 2, canary: 1}}
  - {id: promote, after: release + 30s, do: promote, job: api}
  - {after: promote + 2s, do: crash, target: leader, for: 20s}
phases:
  - {name: chaos, for: 90s}
check:
  always:
    - "time > 30s && !mark(step.promote) -> alloc.healthy(api) >= 4"
    - "mark(step.promote) -> alloc.healthy(api) >= 3"
  eventually: ["alloc.current(api) == 4", "alloc.outdated(api) == 0"]
