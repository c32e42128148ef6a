# A node is drained while the canary of a new version fails repeatedly. Each drained allocation is
# replaced at once, so the stable version never falls below its allowed minimum of allocations.
format: sim/1
name: a-drain-and-a-broken-canary-at-once

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: shop, type: service, count: 2, at: 3s, restart_attempts: 0,
          update: {max_parallel: 2, canary: 1, min_healthy_time: 2s, progress_deadline: 20m}}

timeline:
  - {id: change, at: 20s, do: register-job, job: shop, broken: true}
  - {id: empty, at: 50s, do: drain, target: "holder(alloc=shop[0])", deadline: 1s}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.empty) && alloc.outdated(shop) < 2 -> alloc.outdated(shop) == 2 within 15s"
  sometimes:
    - "alloc.failed(shop) >= 1"
  eventually:
    - "alloc.outdated(shop) == 2"
