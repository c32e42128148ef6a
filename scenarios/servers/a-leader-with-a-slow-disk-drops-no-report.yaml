# The followers apply a placement before the leader does, whose disk is slow. A node with a full disk
# refuses the placement, and reports that together with other news. The leader must not drop the part
# of the report whose allocation it does not know yet.
format: sim/1
name: a-leader-with-a-slow-disk-drops-no-report

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 5s}
  - job: {id: api, at: 30s}

timeline:
  - {at: 28s, do: stall-disk, target: leader, delay: 200ms, for: 5s}
  - {at: 29s, do: fill-disk, target: nodes, for: 4s}
  - {at: 29800ms, do: signal-tasks, target: nodes}

phases: [{name: chaos, for: 32s}]

check:
  eventually: ["alloc.failed(api) >= 1 within 2s of liveness"]
