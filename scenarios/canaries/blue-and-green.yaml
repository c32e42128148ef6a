# As many canaries as the job has allocations: the new version stands in full beside the old one, until
# an operator promotes it and the old one goes all at once.
format: sim/1
name: blue-and-green

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s, update: {max_parallel: 3, canary: 3}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: promote, at: 30s, do: promote, job: web}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unpromoted(web) == 0 || alloc.outdated(web) == 3"
    - "job.version(web) == 0 || alloc.running(web) >= 3"
  sometimes:
    - "alloc.current(web) == 3 && alloc.outdated(web) == 3"
    - "mark(deployment.promoted)"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 3"
    - "alloc.running(web) == 3"
