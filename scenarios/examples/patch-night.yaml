# Each node in turn is drained, rebooted and taken back. Three instances serve throughout.
# To see it fail, replace "drain.started + 25s" by "drain.started + 0s".
format: sim/1
name: patch-night
cluster:
  servers: 1
  nodes: [{count: 2, rack: a}, {count: 1, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: drain, at: 30s, do: drain, target: node(all), gap: 1m}
  - {id: reboot, after: drain.started + 25s, do: reboot, target: node(all), for: 25s, gap: 1m}
  - {id: undrain, after: drain.started + 55s, do: undrain, target: node(all), gap: 1m}
phases:
  - {name: chaos, for: 210s}
check:
  always: ["mark(step.drain.started) -> alloc.healthy(api) >= 3"]
  eventually: ["alloc.healthy(api) == 4", "nodes.ready == 3"]
