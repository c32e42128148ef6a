# The records of a cut-off node are damaged, and its operator collects what has failed. The node keeps
# those allocations, because the servers would have them run again.
format: sim/1
name: a-damaged-allocation-stays-until-it-is-reported

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 60s}}

load:
  - job: {id: web, count: 4, at: 1s}

timeline:
  - {at: 20s, do: partition, target: node(1), for: 25s}
  - {at: 21s, do: rot, target: node(1)}
  - {at: 24s, do: rot, target: node(1)}
  - {at: 27s, do: rot, target: node(1)}
  - {at: 35s, do: collect-allocations, target: node(1)}

check:
  sometimes: ["alloc.failed(web) > 0"]
