# A stopped task ends while a restore is being committed, which makes its allocation desired again.
# The report must be judged by the restored state, or nothing replaces the allocation.
format: sim/1
name: a-report-waits-for-a-restore

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 3s}}

load:
  - job: {id: web, at: 3s, count: 1}

timeline:
  - {at: 30s, do: save-snapshot}
  - {at: 35s, do: stop-job, job: web}
  - {at: 36s, do: stall-disk, target: leader, delay: 800ms, for: 6s}
  - {at: 37600ms, do: restore-snapshot}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.complete(web) == 1 && tasks.running(web) == 1"]
