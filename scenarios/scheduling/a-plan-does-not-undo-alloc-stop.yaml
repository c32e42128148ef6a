# An operator stops an allocation while its update in place is being planned. The plan must not
# write back the allocation without that order.
format: sim/1
name: a-plan-does-not-undo-alloc-stop

cluster: {servers: 1, nodes: [{count: 1}]}
world: {scheduler: {plan: 3s}}

load:
  - job: {id: web, at: 3s}

timeline:
  - {at: 30s, do: register-job, job: web, in_place: true}
  - {at: 31s, do: stop-allocations, target: node(1)}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["job.version(web) == 1 && alloc.complete(web) == 1"]
