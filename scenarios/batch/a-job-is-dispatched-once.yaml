# Jobs are dispatched while leaders fall: an operator who has no answer asks again, with the same token, and no
# second job is made of it. Afterwards everything that is over is removed at once, and nothing else.
format: sim/1
name: a-job-is-dispatched-once

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: task, type: batch, at: 1s, parameterized: true, run_for: 3s}
  - job: {id: web, type: service, count: 3, at: 1s, update: {max_parallel: 1}}

timeline:
  - {id: one, at: 10s, do: dispatch, job: task, token: a}
  - {id: two, at: 12s, do: dispatch, job: task, token: b}
  - {id: fall, at: 12050ms, do: crash, target: leader, restart: 5s}
  - {id: three, at: 12100ms, do: dispatch, job: task, token: c}
  - {id: same, at: 14s, do: dispatch, job: task, token: a}
  - {id: cut, at: 25s, do: partition, target: leader, for: 10s}
  - {id: four, at: 25100ms, do: dispatch, job: task, token: d}
  - {id: again, at: 30s, do: dispatch, job: task, token: d}
  - {id: tidy, at: 60s, do: collect-garbage}
  - {id: late, at: 70s, do: dispatch, job: task, token: a}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "job.children(task) <= 4"
    - "mark(garbage.collected) -> job.children(task) <= 1 within 5s"
  sometimes:
    - "job.children.dead(task) == 4"
    - "mark(garbage.collected) && job.children(task) == 0"
  eventually:
    - "count(job.dispatched) == 7"
    - "job.children.dead(task) == 1"
    - "alloc.running(web) == 3"
