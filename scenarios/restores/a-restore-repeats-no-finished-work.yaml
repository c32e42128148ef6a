# A snapshot is saved while batch work runs. The work ends and is collected, the agents restart, and
# the snapshot is restored twice. The nodes report the results again and start nothing.
format: sim/1
name: a-restore-repeats-no-finished-work

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job: {id: once, type: batch, count: 2, at: 1s, run_for: 30s}
  - job: {id: everywhere, type: sysbatch, at: 1s, run_for: 30s}

timeline:
  - {at: 20s, do: save-snapshot}
  - {at: 50s, do: collect-garbage}
  - {at: 60s, do: kill, target: nodes, restart: 1s}
  - {at: 70s, do: restore-snapshot}
  - {at: 110s, do: restore-snapshot}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 2m}]

check:
  always: ["count(task.started) <= 4"]
  eventually: ["alloc.complete(once) == 2 && alloc.complete(everywhere) == 2"]
