# An operator purges a disconnected node. Nothing else would ever look at its system allocation
# again, so that becomes lost at once.
format: sim/1
name: a-purge-ends-an-unknown-system-allocation
cluster: {servers: 1, nodes: [{count: 2}]}
load:
  - job: {id: logs, type: system, at: 5s, disconnect: {lost_after: 10m}}
timeline:
  - {at: 20s, do: partition, target: node(1), for: 80s}
  - {at: 70s, do: purge-node, target: node(1)}
phases: [{name: chaos, for: 100s}]
check:
  sometimes: ["alloc.unknown(logs) == 1", "alloc.lost(logs) == 1"]
