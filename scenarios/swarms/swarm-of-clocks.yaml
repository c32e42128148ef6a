# The clocks of servers and nodes jump by a day in both directions, drift, and stand still in a
# suspension. The cluster stays safe, and converges once the clocks are right again.
format: sim/1
name: swarm-of-clocks

cluster:
  servers: {count: 3}
  nodes: [{count: 2}]
  knobs: {election_timeout: 1s, tick: 250ms, heartbeat_ttl: 5s}

swarm:
  families: [clock-jump, clock-drift, suspend, task-exit, drain]
  share: 35%
  stability: {min: 200ms, max: 8s}

load:
  - job: {id: web, count: 2, at: 1s, every: 25s, restart_attempts: 0}
  - job: {id: report, type: batch, cron: "0 * * * * * *"}
  - client: {kind: lock-holder, count: 2, rate: 1/2s}

timeline:
  - {at: 12s, do: jump-clock, target: random, by: 24h, for: 15s}
  - {at: 20s, do: jump-clock, target: [random, node(random)], by: -24h, for: 15s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 10m}

check:
  sometimes:
    - "mark(clock.suspended)"
