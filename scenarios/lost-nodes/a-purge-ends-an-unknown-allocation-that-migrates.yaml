# A drain marks the allocation of a disconnected node, and no other node has room. The node is then purged.
format: sim/1
name: a-purge-ends-an-unknown-allocation-that-migrates
cluster: {servers: 1, nodes: [{count: 1}]}
load:
  - job: {id: web, at: 5s, disconnect: {lost_after: 10m}}
timeline:
  - {at: 35s, do: partition, target: node(1), for: 100s}
  - {at: 80s, do: drain, target: node(1), deadline: 1s}
  - {at: 90s, do: purge-node, target: node(1)}
phases: [{name: chaos, for: 130s}]
check:
  sometimes: ["alloc.unknown(web) == 1", "alloc.lost(web) == 1"]
