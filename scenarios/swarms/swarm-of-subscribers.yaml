# Clients read the event stream while servers crash, lag and install snapshots. Each client sends
# every request to a random server, and slow clients fall behind the events that the servers retain.
# No client misses an event without getting an error.
format: sim/1
name: swarm-of-subscribers

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 400ms, heartbeat_ttl: 4s, request_timeout: 5s, snapshot_entries: 32}

swarm:
  families: [loss, delay, partition, pause, crash, node-loss, task-exit, small-snapshots, scale, drain, garbage]
  share: 50%
  faults: atlas
  stability: {min: 300ms, max: 10s}

load:
  - job: {id: web, type: service, count: 4, at: 1s, every: 10s, service: {}}
  - job: {id: chore, type: batch, count: 3, at: 5s, run_for: 1s}
  - client: {kind: subscriber, count: 4, rate: 20/s}
  - client: {kind: subscriber, count: 2, rate: 6/m}

timeline:
  - {every: 13s, do: restart, target: random}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 4m}

check:
  sometimes:
    - "mark(events.read)"
    - "mark(events.refused)"
