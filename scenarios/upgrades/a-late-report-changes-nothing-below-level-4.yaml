# This scenario repeats a-late-report-changes-nothing below feature level 4, where the state does
# not yet store the sequence numbers of node reports.
format: sim/1
name: a-late-report-changes-nothing-below-level-4

cluster:
  servers: {count: 3, level: 3}
  nodes:
    - {count: 6}

world:
  tasks: {start: 2s}

load:
  - job: {id: work, type: batch, count: 6, distinct_hosts: true, at: 10s, run_for: 3s}
  - job: {id: web, type: service, count: 6, distinct_hosts: true, at: 10s}

timeline:
  - {id: pause, at: 11s, do: pause, target: follower, for: 45s}

phases:
  - {name: chaos, for: 70s}

check:
  sometimes:
    - "mark(step.pause) && count(task.completed) == 6 && alloc.pending(work) > 0"
  eventually:
    - "alloc.complete(work) == 6 && alloc.running(web) == 6"
    - "count(task.started) == 12"
