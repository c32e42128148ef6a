# The leader freezes while its write is being synced. It wakes with overdue heartbeats, learns that
# the write has failed, and halts without sending them.
format: sim/1
name: a-paused-leader-halts-as-it-wakes

cluster: {servers: 3, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 10s}

timeline:
  - {at: 9900ms, do: stall-disk, target: leader, for: 500ms}
  - {at: 9900ms, do: fail-write, target: leader, restart: 1s}
  - {at: 10100ms, do: pause, target: leader, for: 5s}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["time > 15s && servers.up == 2"]
