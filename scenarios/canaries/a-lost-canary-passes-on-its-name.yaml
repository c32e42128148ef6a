# A job's only allocation is lost together with its canary. The next canary must have the same name.
# With another name it would be surplus after the promotion, and both allocations would stop.
format: sim/1
name: a-lost-canary-passes-on-its-name

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, update: {canary: 1, auto_promote: true, min_healthy_time: 20s}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 30s}
  - {at: 30s, do: register-job, job: web}
  - {at: 35s, do: lose, target: node(1), for: 60s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) == 2 && alloc.running(web) == 2"]
  always: ["alloc.lost(web) < 2 || alloc.complete(web) <= 1"]
