# Allocation updates queue up in a paused server. Their nodes time out and send newer updates
# through another server. When the paused server resumes, the stale updates neither revive finished
# work nor set a running service back to pending.
format: sim/1
name: a-late-report-changes-nothing

cluster:
  servers: {count: 3}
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
