# Each release postpones the deadline of a running deployment. Subscribers get an event for that.
format: sim/1
name: a-release-has-events-for-its-deadlines

cluster: {servers: 1, nodes: [{count: 2}], knobs: {acl: true}}

load:
  - job: {id: web, count: 2, at: 2s, update: {min_healthy_time: 2m, healthy_deadline: 3m, progress_deadline: 4m}}
  - client: {kind: tenant, count: 3, rate: 10/1s}

timeline:
  - {at: 20s, do: hold-cluster, for: 5s}
  - {at: 30s, do: hold-cluster, for: 5s}
  - {at: 40s, do: hold-cluster, for: 5s}
  - {at: 50s, do: hold-cluster, for: 5s}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 10m}

check:
  sometimes: [mark(cluster.released)]
