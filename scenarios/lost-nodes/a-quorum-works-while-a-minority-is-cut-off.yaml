# Two of five servers keep running and answering nodes, but cannot reach the other three. These must
# still finish a rollout and keep all nodes ready.
format: sim/1
name: a-quorum-works-while-a-minority-is-cut-off
cluster: {servers: 5, nodes: [{count: 4}]}
load:
  - job: {id: web, count: 4, at: 1s}
timeline:
  - {at: 19s, do: register-job, job: web}
phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 5m, core: random-quorum, others: cut-off}
check:
  sometimes: ["mark(network.dropped_by_cut) && alloc.outdated(web) > 0"]
  eventually: ["alloc.current(web) == 4 within 3m of liveness"]
