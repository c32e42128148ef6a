# The end of a drain is requested before its start is acknowledged. The cluster moves meanwhile to new
# servers with lower indexes. The operator sends the request only until they acknowledge it.
format: sim/1
name: a-drain-request-ends-on-servers-with-a-shorter-log

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, count: 2, at: 1s, every: 2s}

timeline:
  - {at: 19s, do: stall-disk, target: leader, for: 3s}
  - {at: 20s, do: drain, target: node(1), for: 1s}
  - {at: 20500ms, do: import-cluster, for: 5s}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]
budget: {events: 50000}

check:
  sometimes: ["mark(cluster.replaced) && mark(node.undrained)"]
