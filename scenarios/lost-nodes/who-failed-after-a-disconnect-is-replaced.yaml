# A node is briefly disconnected, and its allocation is kept when it reconnects. Minutes later the
# task fails permanently. Nothing that was scheduled for the disconnect may prevent the allocation
# from being rescheduled after its delay.
format: sim/1
name: who-failed-after-a-disconnect-is-replaced

cluster:
  servers: {count: 3}
  nodes:
    - {count: 2, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: pump, type: service, count: 1, at: 3s, run_for: 2m, exit_code: 1, restart_attempts: 0,
          disconnect: {lost_after: 10m, reconcile: keep_original}}

timeline:
  - {id: cut, when: "deployment.successful(pump) == 1", do: partition, target: "holder(alloc=pump[0])",
     for: 20s}

phases:
  - {name: chaos, for: 6m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.cut) && alloc.running(pump) == 0 -> alloc.running(pump) == 1 within 75s"
  sometimes:
    - "alloc.unknown(pump) == 1"
    - "alloc.returned(pump) == 1"
    - "alloc.failed(pump) == 2"
