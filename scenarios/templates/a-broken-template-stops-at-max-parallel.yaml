# A template change makes tasks fail their health checks. Two allocations restart with the change
# and keep their restart slots, so the other six keep serving. The next template change repairs
# those two allocations and then reaches the others.
format: sim/1
name: a-broken-template-stops-at-max-parallel

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 8, mem: 16GiB}

load:
  - job: {id: web, type: service, count: 8, at: 3s, rolling: true, service: {check: 1s},
          update: {max_parallel: 2, healthy_deadline: 10s, progress_deadline: 20s}}

timeline:
  - {id: break, at: 15s, do: change-templates, job: web, broken: true}
  - {id: mend, at: 70s, do: change-templates, job: web}

phases:
  - {name: chaos, for: 80s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.break) -> service.passing(web) >= 6"
    - "mark(step.mend) || count(task.started) <= 10"
  eventually:
    - "count(task.started) == 18"
    - "service.passing(web) == 8"
