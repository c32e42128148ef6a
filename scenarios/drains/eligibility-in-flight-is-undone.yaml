# A request to make a node ineligible waits at a frozen server, and the operator undoes it. The
# server then takes up both requests in one step. The node must end up eligible.
format: sim/1
name: eligibility-in-flight-is-undone
cluster:
  servers: 1
  nodes: [{count: 1}]
  knobs: {heartbeat_ttl: 1m}
load:
  - job: {id: web, at: 28s}
timeline:
  - {at: 10s, do: pause, target: server(1), for: 5s}
  - {at: 11s, do: make-ineligible, target: node(1), for: 1s}
phases: [{name: chaos, for: 30s}]
check:
  eventually: ["alloc.running(web) == 1"]
