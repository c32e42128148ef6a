# A snapshot from before a full rotation is restored. Its variables are sealed with a key that was
# retired since, and that the restore makes active again.
format: sim/1
name: a-restore-brings-back-a-retired-key
cluster: {servers: 1, nodes: [{count: 3}]}
load:
  - job: {id: web, count: 2, at: 10s, template: restart}
  - client: {kind: variable-writer, keys: 3, rate: 1/5s}
timeline:
  - {at: 40s, do: save-snapshot}
  - {at: 50s, do: rotate-key, target: leader, full: true}
  - {at: 118s, do: restore-snapshot}
phases: [{name: chaos, for: 2m}, {name: liveness, converge: 20m}]
check:
  sometimes: ["mark(key.retired) && mark(cluster.restored)"]
