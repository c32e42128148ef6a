# An operator pauses a rollout that has begun. Whatever happens meanwhile, and whoever leads, it goes no
# further; resumed, it goes on to its end.
format: sim/1
name: a-paused-rollout-places-nothing

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 5, at: 1s, update: {max_parallel: 1, min_healthy_time: 3s}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: pause, when: "job.version(web) == 1 && alloc.current(web) >= 1", do: pause-deployment, job: web}
  - {id: crash, at: 25s, do: crash, target: leader, restart: 3s}
  - {id: resume, at: 45s, do: resume-deployment, job: web}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.paused(web) == 0 || alloc.current(web) <= 2"
    - "deployment.paused(web) == 0 || deployment.placed(web) <= 2"
  sometimes:
    - "deployment.paused(web) == 1 && deployment.unsettled(web) == 0 && alloc.outdated(web) >= 3"
    - "mark(deployment.paused)"
    - "mark(deployment.resumed)"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 5"
    - "alloc.outdated(web) == 0"
