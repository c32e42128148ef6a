# Setting up one job's task crashes the node agent. After the second crash that allocation fails,
# and the other allocations keep running.
format: sim/1
name: a-job-that-crashes-its-agent-fails-alone

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 3s}
  - job: {id: bad, type: service, count: 1, at: 20s, reschedules: false}
  - job: {id: next, type: service, count: 1, at: 50s}

timeline:
  - {id: poison, at: 15s, do: poison-job, job: bad}
  - {id: stop, at: 70s, do: stop-job, job: bad}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.poison) -> tasks.running(web) == 3"
    - "count(node.agent.crashed) <= 2"
  sometimes:
    - "alloc.failed(bad) == 1 && count(node.agent.crashed) == 2"
  eventually:
    - "alloc.running(web) == 3 && alloc.running(next) == 1"
