# A node is being emptied when it dies. What was left on it is lost, so there is nothing to wait for and the
# drain ends. When the node comes back it stays empty, although work waits for room, until an operator wants it.
format: sim/1
name: a-node-dies-while-it-drains

cluster:
  servers: {count: 3}
  nodes:
    # The others have room for two of the nine each, so the first has three at least.
    - {count: 1, cpu: 4, mem: 8GiB}
    - {count: 3, cpu: 1, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: api, type: service, count: 9, at: 1s, cpu: 400, update: {min_healthy_time: 4s}}
  - job: {id: everywhere, type: system, at: 1s}

timeline:
  - {id: drain, when: "deployment.successful(api) == 1 && node.allocs(1) >= 4", do: drain, target: node(1), deadline: 1h}
  - {id: die, after: drain + 6s, do: lose, target: node(1), restart: 40s}
  - {id: wanted, at: 140s, do: make-eligible, target: node(1)}

phases:
  - {name: chaos, for: 150s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "node.drained(1) == 1 && !mark(node.eligible) -> node.allocs(1) == 0 within 5s"
  sometimes:
    - "nodes.draining == 1 && alloc.lost(api) >= 1"
    - "mark(node.lost)"
    - "nodes.ready == 4 && node.drained(1) == 1 && node.allocs(1) == 0"
  eventually:
    - "nodes.draining == 0"
    - "alloc.running(api) == 9"
    - "alloc.running(everywhere) == 4"
