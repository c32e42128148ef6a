# The tasks of a new job version run but never pass their health check. The deployment fails at its
# deadline, and the job is reverted. No instance of the broken version ever receives traffic.
format: sim/1
name: a-check-that-cannot-pass-reverts-its-job

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s, reschedules: false, service: {check: 2s},
          update: {max_parallel: 1, auto_revert: true, healthy_deadline: 10s, progress_deadline: 20s}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web, broken: true}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "job.version(web) == 1 -> deployment.healthy(web) == 0 within 1s"
    - "mark(step.change) -> service.passing(web) >= 2"
    - "service.stale(web) == 0 within 1s"
    - "alloc.failed(web) == 0"
  sometimes:
    - "job.version(web) == 1 && service.instances(web) == 3 && service.passing(web) == 2"
  eventually:
    - "job.version(web) == 2"
    - "job.revision(web) == 1"
    - "alloc.current(web) == 3"
    - "service.passing(web) == 3"
