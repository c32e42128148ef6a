# An operator fails a rollout by hand: the job goes back to its stable version, and the allocations that were
# replaced already are replaced once more.
format: sim/1
name: an-operator-calls-a-rollout-off

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 4, at: 1s, update: {max_parallel: 1, min_healthy_time: 2s, auto_revert: true}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: fail, when: "job.version(web) == 1 && alloc.current(web) == 2", do: fail-deployment, job: web}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.version(web) == 0 || alloc.running(web) >= 3"
  sometimes:
    - "mark(deployment.failed)"
    - "job.version(web) == 2 && alloc.outdated(web) >= 1"
  eventually:
    - "deployment.failed(web) == 1"
    - "job.version(web) == 2"
    - "job.revision(web) == 1"
    - "alloc.current(web) == 4"
    - "alloc.outdated(web) == 0"
