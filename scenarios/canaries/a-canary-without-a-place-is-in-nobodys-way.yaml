# The new job version uses a node pool without nodes, so its canary cannot be placed. Meanwhile a
# node dies, and its allocations are replaced at the old version. The deployment ends at its
# deadline.
format: sim/1
name: a-canary-without-a-place-is-in-nobodys-way

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: shop, type: service, count: 3, at: 3s, distinct_hosts: true,
          update: {max_parallel: 1, canary: 1, min_healthy_time: 2s, progress_deadline: 2m}}

timeline:
  - {id: pool, at: 15s, do: create-pool, name: future}
  - {id: change, at: 20s, do: register-job, job: shop, pool: future}
  - {id: dead, at: 40s, do: lose, target: "holder(alloc=shop[1])"}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.dead) && alloc.running(shop) < 3 -> alloc.running(shop) == 3 within 30s"
  sometimes:
    - "job.version(shop) == 1 && alloc.lost(shop) == 1"
    - "deployment.failed(shop) == 1"
  eventually:
    - "alloc.outdated(shop) == 3"
