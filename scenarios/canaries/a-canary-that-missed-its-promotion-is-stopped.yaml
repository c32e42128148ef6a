# A canary's node disconnects, and its replacement is promoted. The first canary can never be
# promoted, so it must not displace the replacement when its node returns.
format: sim/1
name: a-canary-that-missed-its-promotion-is-stopped

cluster: {servers: 1, nodes: [{count: 3}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, count: 2, disconnect: {lost_after: 10m, reconcile: keep_original},
          update: {canary: 1, auto_promote: true, min_healthy_time: 50s, progress_deadline: 10m}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 60s}
  - {at: 2500ms, do: make-ineligible, target: node(3), for: 68s}
  - {at: 60s, do: make-ineligible, target: node(1), for: 60s}
  - {at: 65s, do: register-job, job: web}
  - {at: 70s, do: partition, target: node(2), for: 80s}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.complete(web) == 2"]
  eventually: ["deployment.successful(web) == 2"]
