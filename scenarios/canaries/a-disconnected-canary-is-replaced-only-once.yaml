# A canary's node disconnects, and its replacement is lost. The next canary must have the same name.
# With another name, the disconnected canary would be replaced again, and two canaries would run.
format: sim/1
name: a-disconnected-canary-is-replaced-only-once

cluster: {servers: 1, nodes: [{count: 3}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, disconnect: {lost_after: 10m},
          update: {canary: 1, min_healthy_time: 50s, progress_deadline: 10m}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 60s}
  - {at: 2500ms, do: make-ineligible, target: node(3), for: 90s}
  - {at: 60s, do: make-ineligible, target: node(1), for: 10s}
  - {at: 65s, do: register-job, job: web}
  - {at: 70s, do: partition, target: node(2), for: 100s}
  - {at: 100s, do: partition, target: node(1), for: 70s}
  - {at: 101s, do: purge-node, target: node(1)}
  - {at: 160s, do: promote, job: web}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.lost(web) == 2 && alloc.running(web) == 2"]
