# A job is registered while the entry of a restore is still on its way to the disk. The leader starts
# over with the evaluations that the snapshot holds, and must not lose the new one.
format: sim/1
name: a-write-right-behind-a-restore-is-evaluated

cluster: {servers: 1, nodes: [{count: 1}]}

world:
  disk: {default: {fsync: 300ms}}
  scheduler: {plan: 1ms}

load:
  - job: {id: saved, copies: 4, at: 19700ms}
  - job: {id: late, at: 30100ms}

timeline:
  - {at: 20400ms, do: save-snapshot}
  - {at: 30s, do: restore-snapshot}

phases: [{name: chaos, for: 50s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.server.write_awaits_restore)"
