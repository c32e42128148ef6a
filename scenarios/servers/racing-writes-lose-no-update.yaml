# A slow disk keeps several writes of one object in flight. Each must act on what the one before it
# has stored, also a registration that preserves the job's resources.
format: sim/1
name: racing-writes-lose-no-update
cluster: {servers: 1, nodes: []}
world: {disk: {default: {fsync: 300ms}}}
load:
  - client: {kind: tenant, rate: 20/s}
phases: [{name: chaos, for: 20s}, {name: liveness, converge: 2m}]
check:
  sometimes: ["mark(tenant.asked) && mark(tenant.asked.refused)"]
