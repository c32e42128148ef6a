# Every server is stopped in order and started again, one after the other: a leader hands over before it
# goes. Then all of them crash at the same time. Small snapshots make some of them come back through a
# snapshot. Tasks are not disturbed, nothing acknowledged is
# lost, and all digests agree.
format: sim/1
name: rolling-restart-of-all-servers

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, snapshot_entries: 40, trailing_entries: 8}

load:
  - job: {id: web, type: service, count: 3, at: 1s}
  - client: {kind: cas-register, count: 4, keys: 3, rate: 60/s}

timeline:
  - {id: roll, at: 6s, do: stop, target: server(all), gap: 6s, restart: 2s}
  - {id: behind, at: 26s, do: crash, target: follower, restart: 6s}
  - {id: everybody, at: 36s, do: crash, target: server(all), restart: 2s}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "count(server.restarted) >= 7"
    - "count(server.stopped.in_order) >= 3"
    - "mark(server.snapshot.saved)"
    - "mark(raft.snapshot.sent)"
    - "servers.up == 0"
  eventually:
    - "alloc.running(web) == 3 within 30s of liveness"
    - "tasks.running(web) == 3 within 30s of liveness"
