# A restore revives an allocation that its node has collected. The node may start it again before
# the operator has the restore's response.
format: sim/1
name: a-restore-revives-before-its-response-arrives

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 1s}

timeline:
  - {at: 30s, do: save-snapshot}
  - {at: 31s, do: stop-job, job: web}
  - {at: 38s, do: collect-garbage}
  - {at: 43s, do: stall-disk, target: leader, delay: 1500ms, for: 5s}
  - {at: 44s, do: restore-snapshot}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(cluster.restored) && tasks.running(web) == 1"]
