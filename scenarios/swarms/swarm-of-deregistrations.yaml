# Services come and go while Consul fails single requests, so a deregistration may fail although the
# listing before it succeeded. No service of a task that has ended stays in Consul.
format: sim/1
name: swarm-of-deregistrations

cluster:
  servers: 1
  nodes:
    - {count: 1}

swarm:
  families: [agent-crash, task-exit]
  share: 100%
  stability: {min: 5s, max: 20s}

load:
  - job: {id: api, count: 3, at: 1s, every: 10s, service: {provider: consul}}

timeline:
  - {at: 8s, do: fail-consul, outage: flaky, for: 50s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 5m}

check:
  sometimes:
    - "mark(consul.deregistered)"
