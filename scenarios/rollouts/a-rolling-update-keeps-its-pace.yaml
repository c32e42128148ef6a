# A job is changed, and its allocations are replaced two at a time: the next ones only once the last ones
# are healthy. The leader crashes in the middle of the rollout, which changes nothing about its end.
format: sim/1
name: a-rolling-update-keeps-its-pace

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 6, at: 1s, update: {max_parallel: 2}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: crash, when: "job.version(web) == 1 && alloc.current(web) >= 2", do: crash, target: leader,
     restart: 3s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.version(web) == 0 || deployment.unsettled(web) <= 2"
    - "job.version(web) == 0 || alloc.running(web) >= 4"
  sometimes:
    - "alloc.current(web) == 2 && alloc.outdated(web) == 4"
    - "alloc.current(web) == 4 && alloc.outdated(web) == 2"
    - "mark(server.restarted)"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 6"
    - "alloc.outdated(web) == 0"
