# A node falls silent, and the cluster is held before its TTL has run out. The release starts
# the timers again, so the check `heartbeat` must wait too. The node is marked down in the end.
format: sim/1
name: a-release-gives-a-silent-node-new-time
cluster:
  servers: 1
  nodes: [{count: 2}]
load:
  - job: {id: web, at: 3s}
timeline:
  - {at: 310s, do: kill, target: node(1), restart: 330s}
  - {at: 312s, do: hold-cluster, for: 5s}
phases: [{name: chaos, for: 11m}]
check:
  sometimes: ["mark(probe.control.heartbeat_missed)"]
