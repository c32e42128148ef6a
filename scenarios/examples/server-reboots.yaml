# The servers are rebooted one at a time during a release. A leader is never missing for long.
# To see it fail, replace "gap: 25s" by "gap: 2s".
format: sim/1
name: server-reboots
cluster:
  servers: 3
  nodes: [{count: 2, rack: a}, {count: 2, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: release, at: 30s, do: register-job, file: api.hcl, vars: {version: 2}}
  - {id: reboots, after: release + 2s, do: reboot, target: server(all), for: 20s, gap: 25s}
phases:
  - {name: chaos, for: 110s}
check:
  always: ["mark(step.release) -> leader within 10s"]
  eventually: ["alloc.current(api) == 4", "deployment.successful(api) == 2"]
