# Followers delay the operator's first requests for a hold until after the release. The operator,
# whose requests timed out, has to release the cluster again.
format: sim/1
name: a-hold-that-arrives-after-its-release-is-released-again

cluster: {servers: 3, nodes: [{count: 2}]}

load:
  - {job: {id: web, at: 3s}}

timeline:
  - {at: 19s, do: hold, messages: forwarded-request, from: follower, for: 60s}
  - {at: 20s, do: hold-cluster, for: 5s}
  - {at: 85s, do: register-job, job: web}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 5m}]

seed: 6

check:
  sometimes: [mark(probe.workloads.late_hold_released)]
