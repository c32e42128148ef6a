# Tenants with changing policies, roles and tokens send every kind of request while servers lag,
# crash and restore a snapshot. Each response must be the one that the model expects.
format: sim/1
name: swarm-of-tenants

cluster:
  servers: 3
  nodes: [{count: 2}]
  knobs: {acl: true, election_timeout: 1s, tick: 250ms, request_timeout: 5s}

swarm:
  families: [loss, delay, partition, pause, crash, small-snapshots, slow-disk]
  share: 25%
  stability: {min: 1s, max: 15s}

load:
  - job: {id: web, count: 2, at: 1s}
  - client: {kind: tenant, count: 2, rate: 2/s}

timeline:
  - {at: 40s, do: save-snapshot}
  - {at: 70s, do: restore-snapshot}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 4m}

check:
  sometimes:
    - "mark(tenant.asked)"
    - "mark(tenant.asked.refused)"
    - "mark(cluster.restored)"
