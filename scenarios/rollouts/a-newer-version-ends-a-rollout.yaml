# While a rollout is under way, with a canary that waits for its promotion, the job is changed again: the
# deployment is cancelled and its canary leaves. The newest version is what runs in the end.
format: sim/1
name: a-newer-version-ends-a-rollout

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 4, at: 1s, update: {max_parallel: 1, canary: 1}}
  - job: {id: api, type: service, count: 4, at: 1s, update: {max_parallel: 1}}

timeline:
  - {id: first, at: 12s, do: register-job, job: web}
  - {id: rolls, at: 12s, do: register-job, job: api}
  - {id: second, when: "deployment.unpromoted(web) == 1 && deployment.healthy(web) == 1",
     do: register-job, job: web}
  - {id: newer, when: "job.version(api) == 1 && alloc.current(api) == 2", do: register-job, job: api}
  - {id: promote, at: 35s, do: promote, job: web}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "job.version(web) == 2 && deployment.cancelled(web) == 1"
    - "job.version(api) == 2 && alloc.outdated(api) >= 1"
    - "mark(deployment.promoted)"
  eventually:
    - "deployment.cancelled(web) == 1"
    - "deployment.cancelled(api) == 1"
    - "deployment.successful(web) == 2"
    - "deployment.successful(api) == 2"
    - "alloc.current(web) == 4"
    - "alloc.current(api) == 4"
    - "alloc.outdated(api) == 0"
