# Nobody but an operator says whether a version is well. Where he calls each batch healthy the rollout goes
# on; where he calls one allocation of the next version unhealthy it fails at once, and the job goes back.
format: sim/1
name: allocations-are-judged-by-hand

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 4, at: 1s, update: {max_parallel: 1, by_hand: true, auto_revert: true, progress_deadline: 10m}}

timeline:
  - {id: approve, every: 4s, do: mark-healthy, job: web}
  - {id: change, when: "deployment.successful(web) == 1", do: register-job, job: web}
  - {id: again, when: "deployment.successful(web) == 2", do: register-job, job: web}
  - {id: refuse, when: "job.version(web) == 2 && alloc.current(web) == 2", do: mark-unhealthy, job: web, count: 1}
  - {id: crash, after: refuse + 1s, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unhealthy(web) == 0 || mark(step.refuse)"
    - "!mark(step.change) || alloc.running(web) >= 3"
  sometimes:
    - "mark(allocations.marked.healthy)"
    - "mark(allocations.marked.unhealthy)"
    - "job.version(web) == 2 && deployment.failed(web) == 1 || job.version(web) == 3"
  eventually:
    - "deployment.failed(web) == 1"
    - "job.version(web) == 3 && job.revision(web) == 2"
