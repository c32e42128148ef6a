# A group is scaled up and down, and in between somebody only tells that there is nothing to scale by. Each
# time whoever leads crashes, and in the end everybody does; snapshots are small, so that most come back through
# one. What was acknowledged is still told, and the last count is the one that runs.
format: sim/1
name: what-was-said-of-a-count-outlives-every-leader

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms, snapshot_entries: 30, trailing_entries: 5}

load:
  - job: {id: web, type: service, count: 2, at: 1s, update: {max_parallel: 2, min_healthy_time: 2s}}
  - client: {kind: cas-register, count: 2, keys: 2, rate: 20/s}

timeline:
  - {id: up, at: 20s, do: scale-job, job: web, count: 4}
  - {id: first, at: 22s, do: crash, target: leader, restart: 3s}
  - {id: word, at: 32s, do: note-scaling, job: web}
  - {id: second, at: 32020ms, do: crash, target: leader, restart: 3s}
  - {id: down, at: 50s, do: scale-job, job: web, count: 3}
  - {id: third, at: 52s, do: crash, target: leader, restart: 3s}
  - {id: everybody, at: 65s, do: crash, target: server(all), restart: 1s}

phases:
  - {name: chaos, for: 75s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "mark(job.scaled)"
    - "mark(scaling.noted)"
    - "mark(server.snapshot.saved)"
    - "mark(raft.snapshot.sent)"
    - "servers.up == 0"
  eventually:
    - "count(job.scaled) == 2"
    - "job.scaling_events(web) >= 3"
    - "alloc.current(web) == 3"
