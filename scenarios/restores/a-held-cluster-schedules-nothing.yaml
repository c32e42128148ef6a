# A cluster is held, as after an import from Nomad. It loses a node and two leaders, and gets work
# of every kind. All of it waits for the release.
format: sim/1
name: a-held-cluster-schedules-nothing

cluster:
  servers: {count: 3}
  nodes: [{count: 4}]
  knobs: {heartbeat_ttl: 4s}

load:
  - job: {id: web, count: 3, distinct_hosts: true, at: 2s}
  - job: {id: cache, count: 2, at: 2s}
  - job: {id: chore, type: batch, cron: "* * * * *", run_for: 1s, at: 2s}
  - job: {id: late, at: 35s}

timeline:
  - {at: 30s, do: hold-cluster}
  - {at: 35s, do: restart-job, job: cache}
  - {at: 36s, do: register-job, job: web}
  - {at: 37s, do: lose, target: node(1)}
  - {at: 38s, do: drain, target: node(2), deadline: 10s, for: 100s}
  - {at: 40s, do: accept-jobs}  # a change of the scheduler's configuration keeps the hold
  - {at: 45s, do: crash, target: leader, restart: 5s}
  - {at: 100s, do: crash-after-append, target: leader, restart: 5s}
  - {at: 100s, do: release-cluster}

phases:
  - {name: chaos, for: 150s}
  - {name: liveness, converge: 10m}

check:
  sometimes: [mark(cluster.held), mark(cluster.released)]
  eventually: ["tasks.running(late) == 1"]
