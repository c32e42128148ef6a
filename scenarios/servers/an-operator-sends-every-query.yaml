# No fault loses a request here, so every kind of query reaches a server.
format: sim/1
name: an-operator-sends-every-query
cluster: {servers: 3, nodes: [{count: 4}]}
load:
  - job: {id: web, count: 4, at: 1s, service: {check: 2s}}
  - client: {kind: operator, rate: 10/s}
phases:
  - {name: chaos, for: 30s}
  - {name: liveness, converge: 10m}
check:
  sometimes: ["mark(operator.asked)"]
