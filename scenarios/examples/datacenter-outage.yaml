# A datacenter loses power for good. The other two keep a leader, and take over its work.
# To see it fail, replace "[east, west, north]" by "[east, east, west]".
format: sim/1
name: datacenter-outage
cluster:
  servers: {count: 3, datacenters: [east, west, north]}
  nodes: [{count: 2, datacenter: east, rack: a}, {count: 2, datacenter: west, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {id: outage, at: 30s, do: crash, target: datacenter(east)}
phases:
  - {name: chaos, for: 6m}
check:
  always: ["mark(step.outage) -> leader within 10s"]
  # If the leader was in east, the new one gives the nodes five minutes to find it.
  eventually: ["alloc.healthy(api) == 4 within 6m of outage"]
