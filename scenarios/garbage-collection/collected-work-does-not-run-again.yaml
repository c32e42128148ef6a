# Batch tasks finish on a node that reaches no server, and an operator collects their allocations.
# The node keeps them until the servers know of their end. Otherwise it would be given them again.
format: sim/1
name: collected-work-does-not-run-again

cluster:
  servers: 3
  nodes:
    - {count: 1}

load:
  - job: {id: work, type: batch, count: 3, at: 1s, run_for: 8s}

timeline:
  - {id: cut, when: "tasks.running(work) == 3", do: partition, target: node(1), for: 16s}
  - {after: cut + 9s, do: collect-allocations, target: node(1)}
  - {at: 50s, do: collect-allocations, target: node(1)}

check:
  always:
    - "count(task.started) <= 3"
  sometimes:
    - "mark(node.asked.refused)"
  eventually:
    - "count(allocation.collected) == 3 within 10s of liveness"
