# A disconnected node is drained while no other node has room. It registers again and goes down
# before it reports. Its allocation is lost then, as it would be without the drain.
format: sim/1
name: a-drained-allocation-is-lost-with-its-node

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, disconnect: {lost_after: 10m}}

timeline:
  - {at: 20s, do: kill, target: nodes, restart: 30s}
  - {at: 40s, do: drain, target: nodes, deadline: 5s, for: 60s}
  - {at: 49s, do: hold, messages: allocation-report, for: 40s}
  - {at: 53s, do: partition, target: nodes, for: 36s}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) == 1"]
