# A canary is promoted while a plan marks it as disconnected. The plan must not write back the
# deployment status that it has seen.
format: sim/1
name: a-plan-does-not-undo-a-promotion

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}
world: {scheduler: {plan: 8s}}

load:
  - job: {id: web, at: 3s, disconnect: {lost_after: 10m, replace: false}, update: {canary: 1}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 35s}
  - {at: 38s, do: make-ineligible, target: node(1), for: 20s}
  - {at: 40s, do: register-job, job: web}
  - {at: 80s, do: partition, target: node(2), for: 40s}
  - {at: 94s, do: promote, job: web}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && deployment.unpromoted(web) == 0"]
