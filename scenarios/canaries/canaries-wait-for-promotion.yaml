# A new version is tried with one canary beside the four allocations that run. An operator who promotes
# too early is refused; until the promotion, and across the crash of a leader, nothing old is stopped.
# After it everything is replaced.
format: sim/1
name: canaries-wait-for-promotion

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 4, at: 1s, update: {max_parallel: 2, canary: 1}}

timeline:
  - {id: early, at: 11s, do: promote, job: web}
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: crash, at: 18s, do: crash, target: leader, restart: 3s}
  - {id: promote, at: 30s, do: promote, job: web}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unpromoted(web) == 0 || alloc.outdated(web) == 4"
    - "deployment.unpromoted(web) == 0 || alloc.current(web) <= 1"
  sometimes:
    - "deployment.unpromoted(web) == 1 && alloc.current(web) == 1 && deployment.healthy(web) == 1"
    - "mark(deployment.promoted.refused)"
    - "mark(deployment.promoted)"
    - "mark(server.restarted)"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 4"
    - "alloc.outdated(web) == 0"
