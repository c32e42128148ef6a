# A client is cut off for longer than its allocations are waited for. They count as lost, and those that
# ran in their place stay; what still runs on the client when it is back is stopped there. Its agent is
# killed while nobody can reach it, and finds its tasks again.
format: sim/1
name: a-client-that-returns-too-late-has-lost-its-place

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: api, type: service, count: 3, at: 5s,
     disconnect: {lost_after: 20s, reconcile: keep_original}}
  - job: {id: sums, type: batch, count: 3, at: 5s, run_for: 5m,
     disconnect: {lost_after: 20s, reconcile: keep_original}}

timeline:
  - {id: cut, when: "deployment.successful(api) == 1 && alloc.running(sums) == 3", do: partition,
     target: node(1), for: 70s}
  - {id: agent, after: cut + 40s, do: kill, target: node(1), restart: 2s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.cut) -> alloc.running(api) == 3 within 25s"
  sometimes:
    - "alloc.unknown(api) == 1"
    - "alloc.lost(api) == 1 && tasks.running(api) == 4"
    - "mark(task.recovered)"
  eventually:
    - "alloc.returned(api) == 0 && tasks.running(api) == 3"
    - "alloc.returned(sums) == 0 && tasks.running(sums) == 3"
