# All servers are lost and restart with empty disks. The nodes keep their tasks for ten minutes,
# even across an agent restart. Then a snapshot is restored, and no task has been restarted.
format: sim/1
name: all-servers-are-lost-and-restored

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 6, at: 3s}

timeline:
  - {id: save, at: 40s, do: save-snapshot}
  - {id: loss, at: 60s, do: replace-servers}
  - {id: agent, at: 3m, do: restart, target: node(1), restart: 1s}
  - {id: restore, at: 11m, do: restore-snapshot}

phases:
  - {name: chaos, for: 12m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.save) -> tasks.running(web) == 6"
    - "count(task.started) <= 6"
    - "mark(cluster.replaced) && !mark(step.restore) -> nodes.ready == 0"
  sometimes:
    - "mark(node.unknown_cluster)"
  eventually:
    - "mark(cluster.restored) && nodes.ready == 3"
    - "alloc.running(web) == 6 && alloc.total(web) == 6"
