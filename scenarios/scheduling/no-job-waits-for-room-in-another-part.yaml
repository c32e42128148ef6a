# Jobs fill a fleet to its last core while every server has several scheduling workers, each with a
# few nodes to itself. Parts run full at different times, and large jobs fit in none of them; but what
# finds no room in a part is planned again on all nodes, so nothing ever waits while there is some.
format: sim/1
name: no-job-waits-for-room-in-another-part

cluster:
  servers: {count: 3}
  nodes:
    - {count: 12, cpu: 4, mem: 16GiB}
  knobs: {schedulers: 2, nodes_per_lane: 2}

world:
  scheduler: {plan: uniform(5ms..40ms)}

load:
  - job: {id: small, type: service, count: 1, copies: 20, at: 8s, cpu: 1000}
  - job: {id: large, type: service, count: 10, copies: 2, at: 8s, cpu: 1000}
  - job: {id: last, type: service, count: 1, copies: 8, at: 9s, cpu: 1000}

phases:
  - {name: chaos, for: 15s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "job.blocked(small-20) == 0"
    - "job.blocked(large-1) == 0 && job.blocked(large-2) == 0"
    - "job.blocked(last-1) == 0 && job.blocked(last-8) == 0"
  sometimes:
    - "count(plan.answered) >= 5"
  eventually:
    - "alloc.running(small-20) == 1"
    - "alloc.running(large-1) == 10 && alloc.running(large-2) == 10"
    - "alloc.running(last-8) == 1"
