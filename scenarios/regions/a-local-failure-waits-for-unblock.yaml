# With fail_local, the regions after a failed one still deploy. They stay blocked until an operator
# unblocks one of them.
format: sim/1
name: a-local-failure-waits-for-unblock
cluster: {servers: 3, nodes: [{count: 2}]}
phases: [{name: chaos, for: 60s}]
regions:
  - name: east
    check:
      eventually: ["deployment.successful(web)"]
  - name: west
    world: {tasks: {start_fail: 100%}}
    check:
      eventually: ["deployment.failed(web)"]
  - name: south
    check:
      eventually: ["deployment.successful(web) && alloc.current(web) == 3"]
federation:
  jobs:
    - id: web
      count: 0
      update: {max_parallel: 2, min_healthy_time: 2s, healthy_deadline: 8s, progress_deadline: 10s}
      strategy: {max_parallel: 1, on_failure: fail_local}
      regions: [{name: east, count: 1}, {name: west, count: 2}, {name: south, count: 3}]
  timeline:
    - {at: 10s, do: run-job, job: web}
    - {at: 12s, do: unblock, in: south, job: web, error: only a blocked deployment}
    - {at: 55s, do: unblock, in: east, job: web}
