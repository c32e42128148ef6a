# A node is drained without a deadline while batch tasks run on it. They finish where they are, each of
# them once, and only then does the system job leave and the drain end: also where the leader falls
# meanwhile. The service beside them moves at once.
format: sim/1
name: batch-work-outlives-a-drain-without-deadline

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, class: first, cpu: 4, mem: 8GiB}
    - {count: 2, cpu: 4, mem: 8GiB}

load:
  - job: {id: once, type: batch, count: 4, at: 1s, class: first, run_for: 40s}
  - job: {id: api, type: service, count: 3, at: 1s, distinct_hosts: false}
  - job: {id: everywhere, type: system, at: 1s}

timeline:
  - {id: drain, when: "alloc.running(once) == 4 && alloc.running(api) == 3 && alloc.running(everywhere) == 3",
     do: drain, target: node(1)}
  - {id: fall, after: drain + 10s, do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "alloc.total(once) <= 4"
    - "node.drained(1) == 0 || alloc.complete(once) == 4"
    - "nodes.draining == 0 || alloc.running(everywhere) == 3 || alloc.complete(once) == 4"
  sometimes:
    - "nodes.draining == 1 && alloc.running(once) == 4 && node.allocs(1) == 5"
  eventually:
    - "node.drained(1) == 1 && node.allocs(1) == 0"
    - "alloc.complete(once) == 4"
    - "alloc.running(api) == 3"
    - "alloc.running(everywhere) == 2"
