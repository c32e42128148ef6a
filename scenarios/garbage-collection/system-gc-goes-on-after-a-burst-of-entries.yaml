# A paused server takes `system gc` among more entries than the checks keep states for. The forced
# collection then goes on, and needs no age.
format: sim/1
name: system-gc-goes-on-after-a-burst-of-entries

cluster: {servers: 1, nodes: [{count: 1}], knobs: {heartbeat_ttl: 60s}}

load:
  - job: {id: old, type: batch, run_for: 1s, at: 3s}
  - job: {id: many, at: 21s, copies: 300, count: 0}

timeline:
  - {at: 20s, do: pause, target: server(1), for: 4s}
  - {at: 23s, do: collect-garbage}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(garbage.collected)"]
