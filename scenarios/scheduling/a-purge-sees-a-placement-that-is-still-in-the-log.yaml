# A node dies and is purged while a plan for it awaits its commit. The purge must evaluate that job
# too, or the allocation stays pending on a node that no longer exists.
format: sim/1
name: a-purge-sees-a-placement-that-is-still-in-the-log

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 1s}}

load:
  - job: {id: work, type: batch, at: 20s}

timeline:
  - {at: 10s, do: make-ineligible, target: node(2), for: 15s}
  - {at: 20500ms, do: stall-disk, target: leader, for: 3s}
  - {at: 21500ms, do: lose, target: node(1)}
  - {at: 22s, do: purge-node, target: node(1)}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["alloc.lost(work) == 1 && alloc.complete(work) == 1"]
