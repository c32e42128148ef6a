# An instance is lost during a paused rollout, while no node has capacity. Its node returns and
# reports how it ended. It is still replaced.
format: sim/1
name: a-lost-instance-is-replaced-in-a-halted-rollout

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true, update: {min_healthy_time: 5s}}

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 22s, do: pause-deployment, job: web}
  - {at: 30s, do: make-ineligible, target: "holder(alloc=web[1])", for: 80s}
  - {at: 31s, do: partition, target: "holder(alloc=web[1])", for: 45s}

phases: [{name: chaos, for: 2m}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.paused(web) == 1 && alloc.lost(web) == 1"
    - "deployment.paused(web) == 1 && alloc.complete(web) == 2 && alloc.running(web) == 1"
  eventually:
    - "alloc.running(web) == 2"
