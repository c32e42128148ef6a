# One of three clients is cut off for a while, with an allocation of each job on it. The servers wait
# for it, and let others run in their place meanwhile. When it is back, one of the two goes, as each
# job wants it; the leader dies in between. In the end nobody has more than he asked for, and what was
# taken back never stands beside its replacement.
format: sim/1
name: a-client-that-returns-in-time-is-taken-back

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: original, type: service, count: 3, at: 5s,
     disconnect: {lost_after: 5m, reconcile: keep_original}}
  - job: {id: replacement, type: service, count: 3, at: 5s,
     disconnect: {lost_after: 5m, reconcile: keep_replacement}}
  - job: {id: oldest, type: service, count: 3, at: 5s,
     disconnect: {lost_after: 5m, reconcile: longest_running}}
  - job: {id: best, type: service, count: 3, at: 5s, disconnect: {lost_after: 5m}}

timeline:
  - {id: cut, when: "deployment.successful(original) == 1 && deployment.successful(replacement) == 1 && deployment.successful(oldest) == 1 && deployment.successful(best) == 1",
     do: partition, target: node(1), for: 45s}
  - {id: fall, after: cut + 30s, do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.unknown(original) == 1 -> alloc.running(original) == 3 within 20s"
    - "alloc.running(original) <= 3 within 20s"
    - "alloc.running(replacement) <= 3 within 20s"
  sometimes:
    - "alloc.unknown(original) == 1 && alloc.running(original) == 3"
    - "alloc.unknown(replacement) == 1 && alloc.running(replacement) == 3"
    - "tasks.running(best) == 4"
    - "mark(allocation.returned)"
  eventually:
    - "alloc.running(original) == 3 && alloc.returned(original) == 1"
    - "alloc.running(replacement) == 3 && alloc.returned(replacement) == 0"
    - "alloc.running(oldest) == 3"
    - "alloc.returned(oldest) == 1"
    - "alloc.running(best) == 3 && tasks.running(best) == 3"
    - "alloc.lost(original) == 0 && alloc.lost(replacement) == 0"
