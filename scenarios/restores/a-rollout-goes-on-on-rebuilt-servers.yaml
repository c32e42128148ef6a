# The snapshot is from the middle of a rollout. New servers cap its indexes, and the allocations of the
# old version must still count as outdated.
format: sim/1
name: a-rollout-goes-on-on-rebuilt-servers

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: other, count: 3, at: 2s}
  - job: {id: web, count: 3, at: 5s, update: {min_healthy_time: 10s}}

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 24s, do: save-snapshot}
  - {at: 26s, do: replace-servers}
  - {at: 40s, do: restore-snapshot}

check:
  sometimes: [mark(cluster.restored)]
  eventually: ["alloc.current(web) == 3"]
