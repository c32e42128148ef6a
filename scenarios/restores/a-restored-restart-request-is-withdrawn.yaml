# A snapshot shows an allocation in a restart that was cancelled. By the restore, its node has removed
# it. The node starts it anew, and must withdraw the request, which holds the job's budget.
format: sim/1
name: a-restored-restart-request-is-withdrawn

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 3s, update: {min_healthy_time: 10s}}
  - job: {id: other, at: 3s, service: {check: 5s}}

timeline:
  - {at: 20s, do: restart-job, job: web}
  - {at: 21s, do: partition, target: nodes, for: 4s}
  - {at: 22s, do: cancel-restart, job: web}
  - {at: 23s, do: save-snapshot}
  - {at: 40s, do: stop-allocations, target: nodes}
  - {at: 54s, do: collect-garbage}
  - {at: 55s, do: collect-allocations, target: nodes}
  - {at: 60s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 5m}]

check:
  sometimes: [mark(cluster.restored)]
