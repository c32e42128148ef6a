# A job returns to its first version right after a promotion. Two instances get canaries, and the
# third needs only an update in place. Each name has one holder after the next promotion.
format: sim/1
name: a-revert-mixes-canaries-and-updates-in-place

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: web, at: 3s, count: 3, update: {canary: 2, min_healthy_time: 5s}}

timeline:
  - {at: 20s, do: register-job, job: web}
  - {at: 30s, do: pause-evaluations, target: leader}
  - {at: 31s, do: promote, job: web}
  - {at: 32s, do: revert-job, job: web, version: 0}
  - {at: 33s, do: resume-evaluations, target: leader}
  - {at: 50s, do: promote, job: web}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 2 && deployment.canaries(web) == 2 && alloc.current(web) == 3"
  eventually:
    - "alloc.current(web) == 3 && tasks.running(web) == 3"
