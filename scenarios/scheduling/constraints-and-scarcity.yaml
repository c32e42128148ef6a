# A fleet that has just room enough: a job that wants every node of a class to itself, one whose tasks
# fill half a node each, one that belongs to another pool. Nodes come and go, the jobs are changed
# while they run. The leader dies in the same moment as a node, so that its successor has to notice. What finds no place waits and is placed as soon as room is back; nothing ever stands
# on a node that its job refuses, beside one that it must not share with, or on more than there is.
format: sim/1
name: constraints-and-scarcity

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB, class: large}
    - {count: 2, cpu: 2, mem: 2GiB, class: small}
    - {count: 1, cpu: 2, mem: 2GiB, pool: edge}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: guard, type: service, count: 3, at: 1s, every: 30s, class: large, distinct_hosts: true}
  - job: {id: heavy, type: service, count: 6, at: 2s, every: 40s, cpu: 1800, mem: 3GiB}
  - job: {id: wide, type: service, count: 2, at: 3s, cpu: 100, mem: 1500MiB, class: small}
  - job: {id: edge, type: service, count: 2, at: 3s, cpu: 900, pool: edge}

timeline:
  - {id: full, when: "alloc.running(heavy) == 6 && alloc.running(guard) == 3", do: lose,
     target: "holder(alloc=heavy[0])", restart: 20s}
  - {id: crash, after: full + 100ms, do: crash, target: leader, restart: 3s}
  - {id: again, after: full + 45s, do: lose, target: "holder(alloc=wide[0])", restart: 15s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(node.lost)"
    - "alloc.lost(heavy) >= 1"
    - "job.blocked(heavy) >= 1"
    - "job.blocked(wide) >= 1"
    - "alloc.running(edge) == 2"
  eventually:
    - "alloc.running(heavy) == 6 within 2m of liveness"
    - "alloc.running(guard) == 3 within 2m of liveness"
