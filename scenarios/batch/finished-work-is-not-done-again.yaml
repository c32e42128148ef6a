# A second piece of batch work is submitted while the first runs, and a third after both have
# finished. Garbage collection runs during the third. Each piece of work runs once, whatever
# triggers the scheduler.
format: sim/1
name: finished-work-is-not-done-again

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: report, type: batch, count: 1, at: 3s, run_for: 20s}

timeline:
  - {id: second, at: 10s, do: scale-job, job: report, count: 2}
  - {id: third, when: "alloc.complete(report) == 2", do: scale-job, job: report, count: 3}
  - {id: sweep, after: third + 5s, do: collect-garbage}
  - {id: stir, after: sweep + 5s, do: make-ineligible, target: node(1)}
  - {id: calm, after: stir + 2s, do: make-eligible, target: node(1)}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "count(task.started) <= 3"
  sometimes:
    - "mark(garbage.collected)"
  eventually:
    - "alloc.complete(report) == 3"
