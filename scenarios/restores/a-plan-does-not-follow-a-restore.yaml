# The first instance has ended, and a plan puts the second in its place. Meanwhile a restore, which
# waits for the disk, brings the first one back. The plan must not be applied to that state.
format: sim/1
name: a-plan-does-not-follow-a-restore

cluster: {servers: 1, nodes: [{count: 1}]}
world: {scheduler: {plan: 2s}}

load:
  - job: {id: work, type: batch, count: 2, distinct_hosts: true, run_for: 60s, at: 3s}

timeline:
  - {at: 15s, do: save-snapshot}
  - {at: 20s, do: exit-tasks, target: nodes, code: 0}
  - {at: 21s, do: stall-disk, target: leader, for: 2s}
  - {at: 21500ms, do: restore-snapshot}

check:
  sometimes: [mark(cluster.restored)]
