# A drain ends a sysbatch job's work on one node, which then becomes eligible again. The job runs
# once on each node, so the cluster has converged although the work there did not complete.
format: sim/1
name: a-drained-sysbatch-job-is-not-repeated

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: once, type: sysbatch, run_for: 40s}

timeline:
  - {at: 10s, do: drain, target: node(2), deadline: 1s, for: 20s}

phases: [{name: chaos, for: 1m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.failed(once) == 1 && alloc.complete(once) == 1"]
