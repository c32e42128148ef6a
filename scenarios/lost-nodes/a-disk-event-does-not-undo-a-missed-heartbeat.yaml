# A node reports a full disk, and its next heartbeat is late. It arrives while the entry that marks
# the node down is not committed. The entry for the disk's event must not bring back the old status.
format: sim/1
name: a-disk-event-does-not-undo-a-missed-heartbeat

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s}

timeline:
  - {at: 15s, do: fill-disk, target: nodes, for: 30s}
  - {at: 25s, do: hold, messages: node-heartbeat, for: 13s}
  - {at: 36s, do: stall-disk, target: leader, delay: 3s, for: 3s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) >= 1"]
