# Hundreds of jobs have ended, with all that they leave behind. An operator has it cleared away while a service
# runs and nodes send their heartbeats over slow disks: no node is taken for dead, and nothing that lives goes.
# The leader dies in the middle of it; the next one goes on.
format: sim/1
name: garbage-goes-without-disturbing-anybody

cluster:
  servers: {count: 3}
  nodes:
    - {count: 10, cpu: 32, mem: 64GiB}
  knobs: {heartbeat_ttl: 2s}

world:
  disk: {default: {fsync: uniform(2ms..20ms)}}

load:
  - job: {id: api, type: service, count: 5, at: 1s}
  - job: {id: done, copies: 300, type: batch, count: 3, at: 2s, run_for: 1s}

timeline:
  - {id: clear, at: 60s, do: collect-garbage}
  - {id: crash, after: clear + 100ms, do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "!mark(step.clear) || nodes.ready == 10"
    - "!mark(step.clear) || alloc.running(api) == 5"
  sometimes:
    - "state.rows >= 1500"
    - "mark(garbage.collected)"
  eventually:
    - "state.rows <= 20"
