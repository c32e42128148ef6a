# A rollout and a drain are half done when the cluster is held for longer than their deadlines.
# After the release, the rollout is not reverted, and the drain still moves one instance at a time.
format: sim/1
name: deadlines-stand-still-during-a-hold

cluster:
  servers: {count: 3}
  nodes: [{count: 2}]

load:
  - job:
      id: web
      count: 4
      at: 2s
      update: {max_parallel: 1, min_healthy_time: 10s, healthy_deadline: 30s, progress_deadline: 40s, auto_revert: true}

timeline:
  - {at: 30s, do: register-job, job: web}
  - {at: 33s, do: drain, target: node(1), deadline: 100s}
  - {at: 35s, do: hold-cluster, for: 2m}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 10m}

check:
  always: ["deployment.failed(web) == 0", "mark(cluster.held) -> tasks.running(web) >= 3"]
  sometimes: [mark(cluster.released)]
  eventually: ["alloc.current(web) == 4 && job.version(web) == 1"]
