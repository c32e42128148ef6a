# Consul delays some registrations. The agent is killed and its job is stopped, so the
# deregistrations arrive before them. No service must stay in Consul.
format: sim/1
name: a-late-registration-is-deregistered-again
seed: 26

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {start: 10ms, stop: 10ms}}

load:
  - job: {id: api, count: 12, at: 10s, service: {provider: consul}}

timeline:
  - {at: 10100ms, do: fail-consul, outage: flaky, for: 300ms}
  - {at: 10500ms, do: kill, target: node(1), restart: 200ms}
  - {at: 10500ms, do: stop-job, job: api}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(consul.deregistered)"
    - "mark(probe.consul_vault.late_registration_removed)"
