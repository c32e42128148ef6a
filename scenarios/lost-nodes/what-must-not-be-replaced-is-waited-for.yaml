# Jobs that must not be replaced while their client is out of reach. One waits ten minutes for it, the
# other for ever: nothing of theirs is started anywhere else, whatever evaluations come meanwhile, and
# both are simply taken back. Then another client is lost with all that it ran: their places stay empty
# until it is back.
format: sim/1
name: what-must-not-be-replaced-is-waited-for

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: patient, type: service, count: 3, at: 5s,
     disconnect: {lost_after: 10m, replace: false}}
  - job: {id: faithful, type: service, count: 3, at: 5s, disconnect: {replace: false}}
  - job: {id: other, type: service, count: 3, at: 5s}

timeline:
  - {id: cut, when: "deployment.successful(patient) == 1 && deployment.successful(faithful) == 1 && deployment.successful(other) == 1",
     do: partition, target: node(1), for: 40s}
  - {id: again, after: cut + 55s, do: lose, target: node(2), restart: 25s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "tasks.running(patient) <= 3"
    - "tasks.running(faithful) <= 3"
    - "mark(step.cut) && !mark(step.again) -> alloc.total(faithful) == 3 && alloc.total(patient) == 3"
  sometimes:
    - "alloc.unknown(patient) == 1 && alloc.unknown(faithful) == 1"
    - "tasks.running(other) == 4"
  eventually:
    - "alloc.returned(patient) >= 1 && alloc.returned(faithful) >= 1"
