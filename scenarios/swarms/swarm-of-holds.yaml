# A busy cluster is held and released under random faults. It decides nothing in between, and loses no work.
format: sim/1
name: swarm-of-holds

cluster:
  servers: {count: 3}
  nodes: [{count: 3}]
  knobs: {heartbeat_ttl: 4s}

swarm:
  families: [loss, delay, partition, pause, crash, crash-after-append, crash-in-write, node-loss, agent-crash,
             task-exit, small-snapshots, slow-disk, slow-plans, followers-plan]
  share: 50%

load:
  - job: {id: web, count: 4, at: 1s, every: 10s}
  - job: {id: agent, type: system, at: 2s}
  - job: {id: chore, type: batch, count: 3, at: 15s, run_for: 5s}

timeline:
  - {at: 10s, do: hold-cluster, for: 30s}
  - {when: mark(cluster.held), do: restart-job, job: web, optional: true}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 10m}

check:
  sometimes: [mark(cluster.held)]
