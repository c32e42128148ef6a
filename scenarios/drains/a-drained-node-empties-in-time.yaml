# A node is drained while the leader falls: what runs there moves one at a time, so that the service
# never misses more than one; the batch task may finish; the system job leaves last. Nothing comes
# back to the node. A second node is emptied at once, and a third one's drain is called off.
format: sim/1
name: a-drained-node-empties-in-time

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: api, type: service, count: 8, at: 1s, cpu: 400}
  - job: {id: once, type: batch, count: 4, at: 2s, cpu: 400, run_for: 40s}
  - job: {id: everywhere, type: system, at: 1s}

timeline:
  - {id: drain, when: "alloc.running(api) == 8 && alloc.running(everywhere) == 4 && alloc.running(once) == 4",
     do: drain, target: node(1), deadline: 10m}
  - {id: fall, after: drain + 15s, do: crash, target: leader, restart: 5s}
  - {id: doubt, after: drain + 20s, do: drain, target: node(3), deadline: 1h}
  - {id: called-off, after: doubt + 5s, do: undrain, target: node(3)}
  - {id: at-once, after: drain + 100s, do: drain, target: node(2), deadline: 0s, ignore_system: true}

phases:
  - {name: chaos, for: 150s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(node.drained) && !mark(step.at-once) -> alloc.running(api) >= 7"
  sometimes:
    - "nodes.draining == 2"
    - "mark(node.undrained)"
    - "alloc.complete(once) == 4"
    - "node.drained(1) == 1 && !mark(step.at-once)"
  eventually:
    - "node.drained(1) == 1 && node.allocs(1) == 0"
    - "node.drained(2) == 1 && node.allocs(2) == 1"
    - "node.drained(3) == 0 && nodes.draining == 0"
    - "alloc.running(api) == 8 within 1m of liveness"
    - "alloc.running(everywhere) == 3"
