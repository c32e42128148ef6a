# The network repeats the leader's requests for plans during a rollout. A follower that planned one
# again would reuse its seed, and give a new allocation the ID of an existing one.
format: sim/1
name: a-follower-ignores-a-repeated-plan-request
seed: 7

cluster: {servers: 3, nodes: [{count: 3}], knobs: {schedulers: 2, nodes_per_lane: 1}}

load:
  - job: {id: web, at: 5s, count: 6, update: {min_healthy_time: 1s}}
  - job: {id: api, at: 5s, count: 6, update: {min_healthy_time: 1s}}
  - job: {id: db, at: 5s, count: 6, update: {min_healthy_time: 1s}}

timeline:
  - {at: 19s, do: replay, messages: plan-request, delay: uniform(0s..4s), for: 20s}
  - {at: 20s, do: register-job, job: web}
  - {at: 20s, do: register-job, job: api}
  - {at: 20s, do: register-job, job: db}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.complete(web) == 6"
    - "mark(probe.server.begun_plan_requested_again)"
