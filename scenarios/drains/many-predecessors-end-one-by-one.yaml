# Each replacement on the second node waits for its predecessor. The servers answer that node's query
# whenever one has ended, at the same index. Such a series of queries is no polling.
format: sim/1
name: many-predecessors-end-one-by-one

cluster: {servers: 1, nodes: [{count: 2, cpu: 16, mem: 32GiB}]}
world: {tasks: {stop: "uniform(100ms..4s)"}}

load:
  - job: {id: web, count: 40, at: 5s}

timeline:
  - {at: 2s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 30s, do: drain, target: node(1), deadline: 0s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  eventually: ["tasks.running(web) == 40"]
