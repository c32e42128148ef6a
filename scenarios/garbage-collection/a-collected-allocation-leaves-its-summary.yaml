# An instance is stopped while its node is disconnected, and collected before the node reports its
# end. The job's summary stops counting it.
format: sim/1
name: a-collected-allocation-leaves-its-summary

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: web, at: 3s, disconnect: {lost_after: 10m}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 5s}
  - {at: 10s, do: partition, target: node(1), for: 80s}
  - {at: 50s, do: stop-job, job: web}
  - {at: 55s, do: register-job, job: web}
  - {at: 70s, do: collect-garbage}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(job.stopped) && alloc.unknown(web) == 1"
    - "mark(garbage.collected) && alloc.total(web) == 1 && tasks.running(web) == 2"
  eventually:
    - "tasks.running(web) == 1"
