# Work that must never run twice at a time: a client that hears of no server stops it by itself, and only
# when that has happened for certain is it started elsewhere, whatever other evaluations of the job come
# meanwhile and whoever leads. The client comes back to find that it has nothing to do.
format: sim/1
name: a-client-without-servers-stops-what-must-run-alone

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 6s}

load:
  - job: {id: alone, type: service, count: 1, at: 5s, disconnect: {stop_on_client_after: 5s}}
  - job: {id: other, type: service, count: 3, at: 5s}

timeline:
  - {id: cut, when: "deployment.successful(alone) == 1 && deployment.successful(other) == 1", do: partition,
     target: "holder(alloc=alone[0])", for: 60s}
  - {id: lost, when: "alloc.lost(alone) == 1", do: register-job, job: alone}
  - {id: fall, after: lost + 3s, do: crash, target: leader, restart: 5s}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "tasks.running(alone) <= 1"
  sometimes:
    - "alloc.lost(alone) == 1 && tasks.running(alone) == 0"
