# A node still waits for a predecessor's data when all servers are lost. The restored snapshot does
# not know this allocation, so `alone` must allow that it runs beside the one that the snapshot has.
format: sim/1
name: a-start-outlasts-the-loss-of-all-servers

cluster: {servers: 1, nodes: [{count: 2}]}
world: {tasks: {fetch: 20s}}

load:
  - job: {id: web, at: 3s, migrate: true}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 5s}
  - {at: 10s, do: save-snapshot}
  - {at: 15s, do: drain, target: node(1)}
  - {at: 20s, do: partition, target: node(2), for: 60s}
  - {at: 21s, do: replace-servers}
  - {at: 30s, do: restore-snapshot}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  sometimes: [mark(cluster.restored)]
