# Version 2 never passes its health check. It is rolled back, and three instances serve throughout.
# To see it fail, replace "{version: 2}" by "{version: 2, auto_revert: false}".
format: sim/1
name: bad-release
cluster:
  servers: 3
  nodes: [{count: 2, rack: a}, {count: 2, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: release, at: 30s, do: register-job, file: api.hcl, vars: {version: 2}, healthy: false}
phases:
  - {name: chaos, for: 2m}
check:
  always: ["time > 30s -> alloc.healthy(api) >= 3"]
  sometimes: ["deployment.failed(api)"]
  eventually: ["alloc.healthy(api) == 4 within 90s of release"]
