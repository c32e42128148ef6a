# Until an upgrade is finalized, node agents store allocations in the previous release's format,
# each with its part of the job. Afterwards they store a job once for all of its allocations. An
# agent that is killed before and again after finalization recovers every task and starts no task
# twice.
format: sim/1
name: a-node-finds-its-tasks-before-and-after-an-upgrade

cluster:
  servers: {count: 3, level: 2}
  nodes:
    - {count: 2, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 3, groups: 4, at: 1s}

timeline:
  - {id: before, at: 8s, do: kill, target: node(1), restart: 2s}
  - {id: first, at: 15s, do: upgrade, target: server(1), level: 3, restart: 1s}
  - {id: second, at: 25s, do: upgrade, target: server(2), level: 3, restart: 1s}
  - {id: third, at: 35s, do: upgrade, target: server(3), level: 3, restart: 1s}
  - {id: finalize, at: 45s, do: finalize, target: server(1)}
  - {id: after, at: 360s, do: kill, target: node(1), restart: 2s}
  - {id: other, at: 361s, do: kill, target: node(2), restart: 2s}

phases:
  - {name: chaos, for: 370s}
  - {name: liveness, converge: 1m}

check:
  sometimes:
    - "mark(upgrade.finalized)"
    - "mark(task.recovered)"
    - "cluster.level == 2 && alloc.running(web) == 12"
  eventually:
    - "cluster.level == 3"
    - "alloc.running(web) == 12"
    - "count(task.started) == 12"
