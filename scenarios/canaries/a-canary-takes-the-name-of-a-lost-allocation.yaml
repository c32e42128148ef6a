# One plan replaces a lost allocation and places the canaries. A canary must have that name. With a
# name beyond the count it would be stopped after the promotion, although it is healthy.
format: sim/1
name: a-canary-takes-the-name-of-a-lost-allocation

cluster: {servers: 1, nodes: [{count: 5}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true,
          update: {canary: 2, auto_promote: true, min_healthy_time: 5s}}

timeline:
  - {at: 30s, do: pause-evaluations, target: leader}
  - {at: 31s, do: register-job, job: web}
  - {at: 32s, do: lose, target: "holder(alloc=web[0])", for: 60s}
  - {at: 45s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) == 1 && alloc.running(web) == 4"]
  always: ["alloc.lost(web) == 0 || alloc.complete(web) <= 2"]
