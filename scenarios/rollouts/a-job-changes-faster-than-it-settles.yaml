# A user (or a program gone wild) registers a job again and again, each time changed, faster than the
# scheduler can follow; its count goes up and down meanwhile, and the leader crashes in the middle. Of
# the evaluations that pile up most are dropped, for one run sees everything that the others would
# have seen: but never the last. In the end the job runs as it was registered last, no more and no less.
format: sim/1
name: a-job-changes-faster-than-it-settles

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 8, mem: 8GiB}

world:
  net:
    default: {delay: exp(min=0.5ms; mean=4ms)}
  disk:
    default: {fsync: uniform(1ms..8ms)}
  scheduler:
    plan: uniform(1ms..200ms)

load:
  - job: {id: restless, type: service, count: 3, at: 1s, every: 120ms, update: {max_parallel: 2}}
  - job: {id: pile, type: batch, count: 2, at: 1s, run_for: 20s}
  - job: {id: calm, type: service, count: 3, at: 1s}

timeline:
  - {id: more, at: 3s, do: register-job, job: restless, count: 7}
  - {id: crash, at: 5s, do: crash, target: leader, restart: 2s}
  - {id: none, at: 7s, do: register-job, job: restless, count: 0}
  - {id: some, at: 7500ms, do: register-job, job: restless, count: 4}
  - {id: few, at: 8s, do: register-job, job: restless, count: 3}
  - {id: pile, at: 8800ms, do: register-job, job: pile, count: 3}
  - {id: higher, at: 8880ms, do: register-job, job: pile, count: 5}

phases:
  - {name: chaos, for: 9s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "count(job.registered) >= 40"
  eventually:
    - "alloc.running(restless) == 3 within 2m of liveness"
    - "alloc.running(calm) == 3"
