# The leader crashes every few seconds, and in between servers are stopped in order. After a crash
# somebody else has committed an entry within 2.2 election timeouts: whoever follows waits for two of
# them at most, and a campaign that two began together begins anew at once. A leader that is told to
# stop hands over first: no longer than 50 ms nobody takes a write.
format: sim/1
name: a-fallen-leader-is-soon-replaced

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms}

load:
  - client: {kind: cas-register, count: 2, keys: 2, rate: 20/s}

timeline:
  - {id: stops, at: 5s, do: stop, target: server(all), gap: 3s, restart: 1s}
  - {id: settled, at: 14s, do: stop, target: leader, restart: 1s}
  - {id: falls, at: 20s, every: 4s, do: crash, target: leader, restart: 1500ms}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(server.stopped.in_order) >= 4"
    - "count(server.crashed) >= 12"
  always:
    - "mark(step.stops.started) && !mark(step.falls) -> leader within 50ms"
    - "servers.up >= 2 -> leader within 1100ms"
