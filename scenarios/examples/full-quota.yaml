# A team scales up beyond its quota. The new instances wait until an operator raises it.
# To see it fail, replace "memory: 8000" by "memory: 6000".
format: sim/1
name: full-quota
cluster:
  servers: 1
  nodes: [{count: 2, rack: a}, {count: 2, rack: b}]
load:
  - job: {file: api.hcl, at: 3s}
timeline:
  - {at: 20s, do: set-quota, name: team, job: api, memory: 5000}
  - {at: 30s, do: scale-job, job: api, count: 6}
  - {id: raise, at: 50s, do: set-quota, name: team, job: api, memory: 8000}
phases:
  - {name: chaos, for: 80s}
check:
  always: ["!mark(step.raise) -> alloc.running(api) <= 4"]
  sometimes: ["job.blocked(api)"]
  eventually: ["alloc.healthy(api) == 6 within 20s of raise"]
