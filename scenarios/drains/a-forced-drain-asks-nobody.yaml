# A node is emptied at once, whatever its jobs allow: the service moves as a whole, and batch tasks are
# stopped and find no other node.
# The leader dies at that moment, and its successor leaves nothing behind.
format: sim/1
name: a-forced-drain-asks-nobody

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, class: first, cpu: 8, mem: 16GiB}
    - {count: 2, class: other, cpu: 8, mem: 16GiB}

load:
  # What it is told to do when it ends does not matter: it never comes to that.
  - job: {id: long, type: batch, count: 3, at: 1s, class: first, run_for: 1h, exit_code: 1}
  - job: {id: api, type: service, count: 6, at: 2s, cpu: 900}
  - job: {id: everywhere, type: system, at: 1s}

timeline:
  - {id: drain, when: "alloc.running(long) == 3 && alloc.running(api) == 6 && alloc.running(everywhere) == 3",
     do: drain, target: node(1), deadline: 0s}
  - {id: fall, when: "nodes.draining == 1", do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 40s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.total(long) <= 3"
  sometimes:
    - "mark(node.drained)"
  eventually:
    - "node.drained(1) == 1 && node.allocs(1) == 0"
    - "alloc.running(long) == 0"
    - "alloc.running(api) == 6"
    - "alloc.running(everywhere) == 2"
