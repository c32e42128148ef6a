# New servers accept a restore only when all of them have registered. A lost registration must not
# delay that for the whole timeout of a user's request.
format: sim/1
name: new-servers-retry-a-lost-registration

cluster: {servers: 3, nodes: [{count: 1}], knobs: {heartbeat_ttl: 1m}}

load:
  - job: {id: web, type: service, count: 1, at: 1s}

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 20s, do: replace-servers}
  - {at: 20s, do: drop, messages: forwarded-request, for: 8s}
  - {at: 30s, do: restore-snapshot}
  - {id: later, at: 42s, do: register-job, job: web}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  always: ["mark(step.later) -> mark(cluster.restored)"]
  sometimes: ["mark(message.dropped)"]
