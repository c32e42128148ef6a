# An agent is killed while it starts a task that is already told to stop. It returns without
# servers, after the replacement has started. It must find and stop that task after the grace period
# of stop_on_client_after, and not wait 30 s for a server.
format: sim/1
name: an-unconfirmed-start-stops-in-time-without-servers

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 10s}}
world: {tasks: {start: 4s, stop: 1m}}

load:
  - job: {id: db, at: 20s, disconnect: {stop_on_client_after: 20s}}

timeline:
  - {at: 10s, do: make-ineligible, target: node(2), for: 20s}
  - {at: 21s, do: stop-allocations, target: node(1)}
  - {at: 22s, do: partition, target: node(1), for: 140s}
  - {at: 22s, do: kill, target: node(1), restart: 90s}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["tasks.running(db) == 2"]
