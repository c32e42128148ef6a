# A heartbeat needs an entry for the event of a full disk. The disk of the leader is so slow that
# the request times out. The node keeps sending heartbeats, so it must not be marked down.
format: sim/1
name: a-heartbeat-counts-before-its-entry-is-committed

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s}

timeline:
  - {at: 15s, do: fill-disk, target: nodes, for: 30s}
  - {at: 25s, do: hold, messages: node-heartbeat, for: 5s}
  - {at: 30s, do: stall-disk, target: leader, delay: 4s, for: 5s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(disk.stalled)"]
