# A change of the log settings reaches the running allocations in place. A change of their memory
# replaces them.
format: sim/1
name: only-some-changes-replace-tasks
cluster: {servers: 1, nodes: [{count: 2}]}
load:
  - job: {id: web, count: 2, at: 1s}
timeline:
  - {at: 20s, do: register-job, job: web, change: logs}
  - {at: 40s, do: register-job, job: web, change: memory}
check:
  sometimes:
    - "job.version(web) == 1 && alloc.current(web) == 2 && alloc.total(web) == 2"
    - "job.version(web) == 2 && alloc.current(web) == 2 && alloc.total(web) == 4"
