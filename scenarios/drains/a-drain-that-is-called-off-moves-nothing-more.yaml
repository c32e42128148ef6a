# An operator begins to drain a node and thinks better of it. What has moved stays where it went, nothing
# else moves, and the node takes work again.
format: sim/1
name: a-drain-that-is-called-off-moves-nothing-more

cluster:
  servers: {count: 3}
  nodes:
    # The second has room for four of the six, so the first has two at least.
    - {count: 1, class: first, cpu: 4, mem: 8GiB}
    - {count: 1, class: second, cpu: 2, mem: 8GiB}

load:
  - job: {id: api, type: service, count: 6, at: 1s, cpu: 500, update: {min_healthy_time: 5s}}
  - job: {id: late, type: service, count: 1, at: 60s, class: first}

timeline:
  - {id: drain, when: "deployment.successful(api) == 1 && node.allocs(1) >= 2", do: drain, target: node(1), deadline: 1h}
  - {id: off, after: drain + 4s, do: undrain, target: node(1)}

phases:
  - {name: chaos, for: 70s}
  - {name: liveness, converge: 2m}

check:
  always:
    # One at a time, and each has to prove itself for five seconds: at most two had begun to move.
    - "alloc.total(api) <= 8"
    - "!mark(step.drain) || alloc.running(api) >= 5"
  sometimes:
    - "nodes.draining == 1"
    - "mark(node.undrained)"
  eventually:
    - "nodes.draining == 0 && node.drained(1) == 0"
    - "alloc.running(api) == 6"
    - "alloc.running(late) == 1"
