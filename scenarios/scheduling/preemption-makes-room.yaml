# Two jobs fill the fleet. A system job of high priority takes the room that it needs on every node
# from the lesser of the two, and from nobody else; the leader dies while that happens. Those who gave
# way wait, and come back when the system job is stopped. Nothing is ever taken from a job that is as
# important, or nearly.
format: sim/1
name: preemption-makes-room

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 2, mem: 4GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: lesser, type: service, count: 3, at: 1s, cpu: 1000, priority: 20,
     distinct_hosts: true}
  - job: {id: peer, type: service, count: 3, at: 3s, cpu: 900, priority: 75,
     distinct_hosts: true}
  - job: {id: guard, type: system, at: 12s, cpu: 500, priority: 80}

timeline:
  - {id: taking, when: "mark(allocation.evicted)", do: crash, target: leader, restart: 3s}
  - {id: gone, after: taking + 25s, do: stop-job, job: guard}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(allocation.evicted)"
    - "alloc.running(guard) == 3"
    - "alloc.running(peer) == 3 && job.blocked(lesser) >= 1"
  eventually:
    - "alloc.running(lesser) == 3 within 2m of liveness"
    - "alloc.running(peer) == 3 within 2m of liveness"
