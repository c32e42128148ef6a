# A broken version fails in the first region while the third is cut off. All regions roll back, and
# no rollback waits for another region (Nomad issue 8210).
format: sim/1
name: a-multiregion-rollback-is-not-blocked
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      eventually: ["job.revision(web) == 1 && alloc.current(web) == 1 && deployment.successful(web) == 2"]
  - name: west
    check:
      eventually: ["job.revision(web) == 1 && alloc.current(web) == 2 && deployment.successful(web) == 2"]
  - name: south
    check:
      eventually: ["job.revision(web) == 1 && alloc.current(web) == 3 && deployment.successful(web) == 2"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s,
               auto_revert: true}
      strategy: {max_parallel: 1, on_failure: fail_all}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 10s, do: run-job, job: web}
    - {at: 35s, do: run-job, job: web, revision: 2, broken: true}
    - {at: 37s, do: cut, in: south, for: 20s}
