# An operator goes back to the first version of a job, and changes its count: refused while the rollout of
# the version is under way, granted afterwards. Then no jobs are taken for a while: whoever registers one is
# told so, and what runs goes on.
format: sim/1
name: jobs-go-back-and-are-scaled

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s, update: {max_parallel: 1, min_healthy_time: 2s}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: none, at: 24s, do: revert-job, job: web, version: 7}
  - {id: back, at: 26s, do: revert-job, job: web, version: 0}
  - {id: soon, when: "job.version(web) == 2 && deployment.running(web) == 1", do: scale-job, job: web, count: 5}
  - {id: scale, at: 45s, do: scale-job, job: web, count: 5}
  - {id: reject, at: 60s, do: reject-jobs}
  - {id: unwanted, at: 63s, do: register-job, job: web}
  - {id: crash, at: 66s, do: crash, target: leader, restart: 3s}
  - {id: accept, at: 75s, do: accept-jobs}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.revision(web) <= 2 || mark(jobs.accepted)"
  sometimes:
    - "mark(job.reverted.refused)"
    - "mark(job.reverted)"
    - "job.version(web) == 2 && job.revision(web) == 1"
    - "mark(job.scaled.refused)"
    - "mark(job.scaled)"
    - "alloc.current(web) == 5 && job.revision(web) == 1"
    - "mark(job.rejected)"
  eventually:
    - "job.revision(web) == 3"
    - "job.version(web) == 4"
    - "alloc.current(web) == 5"
    - "alloc.outdated(web) == 0"
