# A job is changed again and again while evaluations are paused, and an operator deletes what has piled up.
# When the pause ends the job stands as it was; the next change brings it up to date.
format: sim/1
name: evaluations-are-deleted-during-a-pause

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 1s}
  - job: {id: other, type: service, count: 2, at: 20s}

timeline:
  - {id: pause, at: 10s, do: pause-evaluations, target: server(1)}
  - {id: more, at: 12s, do: register-job, job: web, count: 4}
  - {id: and-more, at: 14s, do: register-job, job: web, count: 5}
  - {id: crash, at: 16s, do: crash, target: leader, restart: 3s}
  - {id: delete, at: 25s, do: delete-evaluations, job: web}
  - {id: resume, at: 30s, do: resume-evaluations, target: server(2)}
  - {id: change, at: 45s, do: register-job, job: web, count: 6}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "mark(step.change) || alloc.total(web) <= 3"
    - "mark(evaluations.resumed) || alloc.total(other) == 0"
  sometimes:
    - "mark(evaluations.deleted)"
    - "mark(evaluations.resumed) && !mark(step.change) && alloc.running(other) == 2"
  eventually:
    - "alloc.running(web) == 6"
    - "alloc.running(other) == 2"
