# Tasks download artifacts, get identities and wait for templates, while agents crash and servers are out
# of reach. No task starts without what it needs, and every identity is renewed.
format: sim/1
name: swarm-of-setups

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2}
  knobs: {election_timeout: 400ms}

world:
  tasks: {download: uniform(100ms..8s), download_fail: 5%, render: "bimodal(fast=10ms; slow=15s; p=20%)"}

swarm:
  families: [agent-crash, node-loss, task-exit, task-requests, node-garbage, slow-cleanups, partition, pause, crash, loss, slow-disk]
  share: 50%
  stability: {min: 1s, max: 20s}

load:
  - job: {id: api, count: 3, at: 1s, every: 25s, artifact: true, identity_ttl: 10s, identity_change: signal, update: {max_parallel: 3}}
  - job: {id: web, count: 2, at: 1s, identity_ttl: 12s, rolling: true}
  - job: {id: work, type: batch, count: 2, copies: 3, apart: 20s, at: 2s, run_for: 8s, artifact: true, identity_ttl: 10s}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(identity.renewed) && mark(task.downloaded)"
