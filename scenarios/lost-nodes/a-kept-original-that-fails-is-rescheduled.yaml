# An original reconnects during its deployment and is kept, so its replacement stops. When the
# original fails, the deployment must not take it for replaced.
format: sim/1
name: a-kept-original-that-fails-is-rescheduled

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, restart_attempts: 0, update: {min_healthy_time: 55s},
          disconnect: {lost_after: 10m, reconcile: keep_original}}

timeline:
  - {at: 10s, do: partition, target: "holder(alloc=web[0])", for: 25s}
  - {at: 55s, do: exit-tasks, target: nodes, code: 1}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.complete(web) == 1 && alloc.failed(web) == 1 && alloc.running(web) == 1"]
  eventually: ["deployment.successful(web) == 1"]
