# Three regions deploy one after the other, each with its own count. The second is cut off during
# the update, so the third keeps the old version until the cut ends.
format: sim/1
name: a-multiregion-job-deploys-in-turn
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      sometimes: ["deployment.blocked(web)"]
      eventually: ["alloc.current(web) == 1 && deployment.successful(web) == 2"]
  - name: west
    check:
      eventually: ["alloc.current(web) == 2 && deployment.successful(web) == 2"]
  - name: south
    check:
      always: ["job.version(web) == 1 && deployment.pending(web) -> alloc.outdated(web) == 3"]
      eventually: ["alloc.current(web) == 3 && deployment.successful(web) == 2"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 10s, do: run-job, in: south, job: web}
    - {at: 35s, do: run-job, in: west, job: web, revision: 2}
    - {at: 37s, do: cut, in: west, for: 20s}
