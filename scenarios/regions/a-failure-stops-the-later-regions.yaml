# Without on_failure, a failure in the second region fails the third before it starts. The first
# stays blocked, and its description names the cause.
format: sim/1
name: a-failure-stops-the-later-regions
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 40s}]
regions:
  - name: east
    check:
      eventually: ["deployment.blocked(web) && alloc.running(web) == 1"]
  - name: west
    world: {tasks: {start_fail: 100%}}
    check:
      eventually: ["deployment.failed(web)"]
  - name: south
    check:
      eventually: ["deployment.failed(web) && alloc.total(web) == 0"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 10s, do: run-job, job: web}
