# A fleet so full that most jobs wait: when the batch that fills it ends bit by bit, as many of the
# waiting are woken as there is room for, those who refuse the node or ask for more than is left
# keep nobody else from it, and the leader dies while some have been woken but not yet planned. In
# the end nothing waits that could run.
format: sim/1
name: room-wakes-who-can-use-it

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 2, mem: 4GiB, class: large}
    - {count: 1, cpu: 2, mem: 4GiB, class: other}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: filler, type: batch, count: 6, at: 1s, cpu: 1000, run_for: 25s}
  - job: {id: picky, type: service, count: 2, at: 5s, cpu: 900, class: other}
  - job: {id: a, type: service, count: 1, at: 6s, cpu: 500, class: large}
  - job: {id: b, type: service, count: 1, at: 6s, cpu: 500, class: large}
  - job: {id: c, type: service, count: 1, at: 6s, cpu: 500, class: large}
  - job: {id: d, type: service, count: 1, at: 7s, cpu: 500, class: large}
  - job: {id: e, type: batch, count: 8, at: 7s, cpu: 500, run_for: 10s}
  - job: {id: f, type: batch, count: 2, at: 8s, cpu: 1000, run_for: 5s}

timeline:
  - {id: waiting, when: "job.blocked(a) >= 1 && job.blocked(f) >= 1", do: crash, target: leader,
     restart: 3s}
  - {id: woken, when: "alloc.running(a) == 1", do: crash, target: leader, restart: 3s}
  - {id: again, after: woken + 8s, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "job.blocked(e) >= 1"
    - "job.blocked(picky) >= 1"
  eventually:
    - "alloc.running(picky) == 2 within 2m of liveness"
    - "alloc.running(a) == 1 within 2m of liveness"
    - "alloc.running(b) == 1 within 2m of liveness"
    - "alloc.running(c) == 1 within 2m of liveness"
    - "alloc.running(d) == 1 within 2m of liveness"
