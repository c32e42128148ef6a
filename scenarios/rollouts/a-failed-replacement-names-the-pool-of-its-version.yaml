# A job moves to an empty pool, so its rollout cannot begin. The replacement of a lost allocation
# keeps its version and finds no node either. Its failure names the old pool.
format: sim/1
name: a-failed-replacement-names-the-pool-of-its-version

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 3s}}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true, update: {canary: 1}}

timeline:
  - {at: 15s, do: create-pool, name: future}
  - {at: 20s, do: register-job, job: web, pool: future}
  - {at: 25s, do: pause-deployment, job: web}
  - {at: 30s, do: lose, target: node(1), for: 30s}
  - {at: 70s, do: register-job, job: web, pool: default}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) == 1 && deployment.paused(web) == 1"]
