# Tasks that exit by themselves are started again by their node agent under the restart policy; those
# that fail too often are replaced. An agent is killed and comes back: it finds its tasks still
# running and does not start them a second time.
format: sim/1
name: task-restarts

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

world:
  tasks:
    start: uniform(10ms..200ms)
    exit: {p: 4%, code: [0, 1, 137]}

load:
  - job: {id: flaky, type: service, count: 4, at: 1s, restart_attempts: 3}
  - job: {id: chore, type: batch, count: 3, at: 2s, run_for: 3s}

# Not at a fixed time: an allocation that failed for good is held by nobody until it is replaced.
timeline:
  - {id: agent, when: "alloc.complete(chore) == 3 && alloc.running(flaky) == 4", do: kill,
     target: "holder(alloc=flaky[0])", restart: 2s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(task.failed)"
    - "mark(task.recovered)"
    - "mark(node.agent.killed)"
    - "count(task.started) >= 9"
  eventually:
    - "alloc.complete(chore) == 3"
