# Tasks begin to listen twenty seconds after they start. Their services are registered at once, but
# they receive traffic and count as healthy only after their check has passed.
format: sim/1
name: a-check-that-passes-late-is-healthy-then

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 2, at: 3s, service: {of: group, check: 1s, ready_after: 20s},
          update: {max_parallel: 2, min_healthy_time: 3s}}

timeline:
  - {id: ready, at: 23s, do: heal}
  - {id: healthy, at: 26s, do: heal}
  - {id: late, at: 29s, do: heal}

phases:
  - {name: chaos, for: 35s}
  - {name: liveness, converge: 1m}

check:
  always:
    - "mark(step.ready) || service.passing(web) == 0"
    - "mark(step.healthy) || deployment.healthy(web) == 0"
    - "mark(step.late) -> deployment.successful(web) == 1"
  sometimes:
    - "service.instances(web) == 2 && service.passing(web) == 0"
  eventually:
    - "service.passing(web) == 2"
