# Jobs run in the pools that they name, and nowhere else, while pools come and go. One job names a pool
# that nobody has made: it is refused until an operator makes it, and then waits, because no node is in it.
# Another one moves from pool to pool while the leader dies, and leaves no allocation behind. A pool in use
# cannot be deleted; once it is gone, nobody can go back to a version that ran there.
format: sim/1
name: jobs-stay-in-their-node-pools

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, pool: gpu, cpu: 4, mem: 8GiB}
    - {count: 2, pool: spare, cpu: 4, mem: 8GiB}
    - {count: 1, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: web, type: service, count: 4, at: 2s, pool: gpu, update: {max_parallel: 2}}
  - job: {id: watch, type: system, at: 3s, pool: all}
  - job: {id: late, type: service, count: 2, at: 4s, pool: later}

timeline:
  - {id: busy, at: 10s, do: delete-pool, name: gpu}
  - {id: make, at: 16s, do: create-pool, name: later}
  - {id: fallen, at: 16100ms, do: crash, target: leader, restart: 3s}
  - {id: waits, when: "job.blocked(late) == 1", do: delete-pool, name: later}
  - {id: move, at: 30s, do: register-job, job: web, pool: spare}
  - {id: fallen-too, at: 30500ms, do: crash, target: leader, restart: 3s}
  - {id: lose, at: 33s, do: lose, target: "node(pool=spare; 1)", restart: 15s}
  - {id: settle, at: 45s, do: register-job, job: late, pool: default}
  - {id: gone, at: 60s, do: delete-pool, name: later}
  - {id: back, at: 70s, do: revert-job, job: late, version: 0}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.revision(late) != 1 || pool.exists(later)"
  sometimes:
    - "mark(job.refused)"
    - "mark(pool.created)"
    - "mark(pool.deleted.refused)"
    - "mark(pool.deleted)"
    - "mark(job.reverted.refused)"
    - "alloc.running(watch) == 5"
  eventually:
    - "pool.exists(gpu)"
    - "pool.exists(later) == 0"
    - "alloc.current(web) == 4"
    - "alloc.current(late) == 2"
