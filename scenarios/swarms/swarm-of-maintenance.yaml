# An operator sends every kind of query, stops allocations, purges nodes and has jobs planned and
# evaluated again, while machines fail.
format: sim/1
name: swarm-of-maintenance

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4}
  knobs: {election_timeout: 400ms}

swarm:
  families: [partition, crash, pause, agent-crash, node-loss, slow-plans, garbage]
  share: 40%
  stability: {min: 200ms, max: 8s}

load:
  - job: {id: web, count: 4, at: 1s, every: 25s, service: {check: 2s}}
  - job: {id: agent, type: system, at: 1s}
  - job: {id: work, type: batch, count: 2, copies: 3, apart: 15s, at: 2s, run_for: 6s}
  - client: {kind: operator, rate: 5/s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(operator.asked)"
