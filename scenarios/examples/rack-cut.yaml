# A switch fails, and cuts a rack off for two minutes. The other rack must take all four instances.
# To see it fail, replace "rack: b, mem: 4GiB" by "rack: b, mem: 1536MiB".
format: sim/1
name: rack-cut
cluster:
  servers: 3
  nodes: [{count: 2, rack: a, mem: 4GiB}, {count: 2, rack: b, mem: 4GiB}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: cut, at: 30s, do: partition, target: node(rack=a), for: 2m}
phases:
  - {name: chaos, for: 150s}
check:
  always: ["mark(step.cut) -> alloc.healthy(api) >= 2"]
  sometimes: ["nodes.ready == 2"]
  eventually: ["alloc.healthy(api) == 4 within 1m of cut"]
