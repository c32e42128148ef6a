# Operators pause evaluations while jobs arrive. Nothing is placed, whoever leads: the leader dies
# during the pause, and its successor keeps to it. When the pause ends, everything that waited is done.
format: sim/1
name: scheduler-paused-and-resumed

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: before, type: service, count: 3, at: 1s}
  - job: {id: during, type: service, count: 4, at: 14s}
  - job: {id: late, type: batch, count: 2, at: 24s, run_for: 5s}

timeline:
  - {id: pause, at: 8s, do: pause-evaluations, target: server(1)}
  - {id: crash, at: 18s, do: crash, target: leader, restart: 3s}
  - {id: lose, at: 20s, do: lose, target: "holder(alloc=before[0])", restart: 30s}
  - {id: resume, at: 35s, do: resume-evaluations, target: server(2)}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "alloc.running(during) == 0 || mark(evaluations.resumed)"
    - "alloc.running(late) == 0 || mark(evaluations.resumed)"
  sometimes:
    - "mark(evaluations.paused)"
    - "mark(node.lost)"
    - "alloc.running(during) == 4"
  eventually:
    - "alloc.running(before) == 3 within 2m of liveness"
    - "alloc.running(during) == 4 within 2m of liveness"
