# Tasks download an artifact, get an identity and start. The identities are renewed after a restart of
# the agent, and after an outage of the servers. No task restarts for it.
format: sim/1
name: identities-outlast-an-agent-and-an-outage

cluster:
  servers: 3
  nodes:
    - {count: 2}

load:
  - job: {id: web, count: 4, at: 1s, artifact: true, identity_ttl: 30s, identity_change: signal}

timeline:
  - {at: 10s, do: renew-identity, target: nodes}
  - {at: 12s, do: kill, target: node(1), restart: 2s}
  - {at: 35s, do: crash, target: servers, restart: 8s}

phases:
  - {name: chaos, for: 2m}

check:
  always:
    - "count(task.started) <= 4"
  eventually:
    - "count(identity.renewed) >= 24 within 1s of liveness"
  sometimes:
    - "mark(identity.unsigned) && mark(task.signalled)"
