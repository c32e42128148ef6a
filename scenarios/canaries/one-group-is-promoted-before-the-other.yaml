# A job has two groups, and each tries its new version with a canary. An operator promotes one of them: its
# old allocations are replaced, and those of the other stay until it is promoted too. Leaders fall after
# either promotion.
format: sim/1
name: one-group-is-promoted-before-the-other

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, groups: 2, at: 1s, update: {max_parallel: 1, canary: 1, min_healthy_time: 2s, progress_deadline: 10m}}

timeline:
  - {id: change, when: "deployment.successful(web) == 1", do: register-job, job: web}
  - {id: one, when: "job.version(web) == 1 && deployment.healthy(web) == 2", do: promote, job: web, group: group-2}
  - {id: fall, when: "mark(deployment.promoted)", do: crash, target: leader, restart: 3s}
  - {id: rest, after: one + 30s, do: promote, job: web}
  - {id: again, after: rest + 2s, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unpromoted(web) < 2 || alloc.outdated(web) == 6"
    - "deployment.unpromoted(web) == 0 || alloc.outdated(web) >= 3"
    - "!mark(step.change) || alloc.running(web) >= 4"
  sometimes:
    - "deployment.unpromoted(web) == 1 && alloc.outdated(web) == 3 && alloc.current(web) == 4"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 6"
    - "alloc.outdated(web) == 0"
