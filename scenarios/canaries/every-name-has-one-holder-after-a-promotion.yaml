# Canaries are promoted automatically while tasks, including canaries, fail continually. Whichever
# tasks fail during the promotion, each allocation name is in use exactly once afterwards.
format: sim/1
name: every-name-has-one-holder-after-a-promotion

cluster:
  servers: {count: 3}
  nodes:
    - {count: 5, cpu: 4, mem: 8GiB}

world:
  tasks:
    exit: {p: 2%, code: [0, 1]}

load:
  - job: {id: shop, type: service, at: 3s, count: 3, every: 50s, restart_attempts: 0,
          update: {max_parallel: 2, canary: 1, auto_promote: true, min_healthy_time: 2s, progress_deadline: 9m}}

phases:
  - {name: chaos, for: 4m}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "deployment.canaries(shop) >= 1 && alloc.failed(shop) >= 1"
  eventually:
    - "alloc.running(shop) == 3"
