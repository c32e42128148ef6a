# An untidy cluster moves as in an import from Nomad: new servers with a short log restore its held
# state, and release it. Rollouts and a drain go on, and no finished work runs again.
format: sim/1
name: swarm-of-moves

cluster:
  servers: {count: 3}
  nodes: [{count: 4}]
  knobs: {heartbeat_ttl: 1m}

swarm:
  families: [loss, dup, delay, reorder, agent-crash, small-snapshots, slow-disk]
  share: 50%
  stability: {min: 100ms, max: 4s}

load:
  - job: {id: web, count: 4, at: 1s, update: {min_healthy_time: 10s, healthy_deadline: 5m, progress_deadline: 6m}}
  - job: {id: canary, count: 2, at: 1s, update: {canary: 1, auto_promote: true, min_healthy_time: 20s, healthy_deadline: 5m, progress_deadline: 6m}}
  - job: {id: agent, type: system, at: 2s}
  - job: {id: chore, type: batch, count: 2, at: 2s}
  - job: {id: setup, type: sysbatch, at: 2s}

timeline:
  - {at: 20s, do: register-job, job: setup}
  - {at: 40s, do: register-job, job: setup}
  - {at: 50s, do: register-job, job: web}
  - {at: 52s, do: register-job, job: canary}
  - {at: 55s, do: drain, target: node(1), deadline: 1m}
  - {at: 60s, do: hold-cluster}
  - {id: save, when: mark(cluster.held), do: save-snapshot}
  - {id: loss, when: mark(cluster.saved), do: replace-servers}
  - {after: loss + 10s, do: restore-snapshot}
  - {id: import, when: mark(cluster.restored), do: accept-jobs}
  - {after: import + 1m, do: release-cluster}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 10m}

check:
  sometimes: [mark(cluster.restored), mark(cluster.released)]
  eventually: ["alloc.current(web) == 4 && alloc.current(canary) == 2"]
