# A cluster at the oldest feature level is upgraded, partly rolled back and finalized, while random
# faults occur and new jobs arrive. No server may write anything that the cluster's feature level
# does not yet allow.
format: sim/1
name: swarm-of-upgrades

cluster:
  servers: {count: 3, level: 1}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 4s, request_timeout: 5s}

swarm:
  families: [loss, delay, crash-in-write, agent-crash, task-exit, small-snapshots, slow-plans, followers-plan, drain, scale]
  share: 50%
  faults: atlas
  stability: {min: 100ms, max: 4s}

load:
  - job: {id: before, type: service, count: 4, at: 1s}
  - job: {id: mixed, type: service, count: 8, at: 16s, every: 15s}
  - job: {id: after, type: batch, count: 8, at: 45s}

timeline:
  - {id: up, at: 10s, do: upgrade, target: [server(1), server(2), server(3)], gap: 5s, level: 3}
  - {id: back, at: 25s, do: downgrade, target: server(2), level: 1}
  - {id: again, at: 32s, do: upgrade, target: server(2), level: 3}
  # Jobs must be placed at the old level, so finalizing cannot hide plans rejected at that level.
  - {id: finalize, when: "mark(step.again) && alloc.total(before) >= 1", every: 5s, do: finalize, target: server(1)}

phases:
  - {name: chaos, for: 1m}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(upgrade.finalized)"
