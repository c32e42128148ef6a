# The canary of a new version fails, and nothing may replace it: the deployment fails, and the job goes back
# to its last stable version by itself. What ran before is never disturbed.
format: sim/1
name: broken-canaries-are-rolled-back

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s, restart_attempts: 0, reschedules: false,
          update: {max_parallel: 1, canary: 1, auto_revert: true}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web, broken: true}
  - {id: crash, when: "job.version(web) == 1 && deployment.placed(web) == 1", do: crash, target: leader,
     restart: 3s}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.version(web) == 0 || alloc.running(web) >= 3"
  sometimes:
    - "deployment.failed(web) == 1"
    - "mark(server.restarted)"
  eventually:
    - "job.version(web) == 2"
    - "job.revision(web) == 1"
    - "alloc.current(web) == 3"
    - "alloc.outdated(web) == 0"
