# An instance is rescheduled, and then replaced twice within its version. The check `tracker`
# requires that each replacement inherits the attempt.
format: sim/1
name: a-moved-allocation-keeps-its-reschedule-attempts

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: web, at: 3s, restart_attempts: 0}

timeline:
  - {at: 10s, do: exit-tasks, target: "holder(alloc=web[0])"}
  - {at: 60s, do: make-ineligible, target: "holder(alloc=web[0])", for: 10s}
  - {at: 62s, do: stop-allocations, target: "holder(alloc=web[0])"}
  - {at: 80s, do: drain, target: "holder(alloc=web[0])"}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.failed(web) == 1 && alloc.total(web) == 4 && job.version(web) == 0"
  eventually:
    - "alloc.running(web) == 1"
