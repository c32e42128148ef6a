# The operator's drain times out at a frozen server, and the operator cancels it. The server then
# takes up both requests in one step. The cancellation must not be answered as "nothing to do".
format: sim/1
name: a-drain-in-flight-is-cancelled
cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {heartbeat_ttl: 1m}
load:
  - job: {id: web, at: 3s}
timeline:
  - {at: 10s, do: pause, target: server(1), for: 15s}
  - {at: 11s, do: drain, target: node(1), for: 9s}
phases: [{name: chaos, for: 30s}]
check:
  eventually: ["alloc.running(web) == 1"]
