# A founding server is cut off, so the new cluster has no feature level. The restore waits for the
# level, and the node keeps the files of the job that the snapshot lacks.
format: sim/1
name: a-restore-waits-for-the-first-feature-level

cluster: {servers: 3, nodes: [{count: 1}]}
world: {tasks: {stop: 2s}}

load:
  - job: {id: late, count: 1, at: 20s}

timeline:
  - {at: 0s, do: partition, target: server(3), for: 60s}
  - {at: 15s, do: save-snapshot}
  - {at: 45s, do: restore-snapshot}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 2m}]

check:
  sometimes: ["tasks.running(late) == 1"]
  eventually: ["mark(cluster.restored) && tasks.running(late) == 0"]
