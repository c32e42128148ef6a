# The same job is run again during its rollout, during a cut and after the rollout (Nomad issue
# 27386). No region gets a new version.
format: sim/1
name: an-unchanged-multiregion-job-does-not-hang
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      eventually: ["job.version(web) == 0 && deployment.successful(web) == 1 && alloc.total(web) == 1"]
  - name: west
    check:
      eventually: ["job.version(web) == 0 && deployment.successful(web) == 1 && alloc.total(web) == 2"]
  - name: south
    check:
      eventually: ["job.version(web) == 0 && deployment.successful(web) == 1 && alloc.total(web) == 3"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 10s, do: run-job, in: east, job: web}
    - {at: 13s, do: run-job, in: west, job: web}
    - {at: 15s, do: cut, in: south, for: 15s}
    - {at: 25s, do: run-job, in: west, job: web, error: registered nowhere}
    - {at: 50s, do: run-job, in: south, job: web}
