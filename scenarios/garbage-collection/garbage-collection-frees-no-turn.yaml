# A broken template makes the first allocation of a rolling restart fail, and all of its
# replacements too. An operator runs garbage collection every 20 seconds. The failed restart keeps
# its restart slot, so the other seven allocations keep serving until the template is fixed.
format: sim/1
name: garbage-collection-frees-no-turn

cluster:
  nodes: [{count: 4}]

load:
  - job: {id: web, count: 8, at: 1s, rolling: true, restart_attempts: 0, service: {check: 1s, restart_limit: 2},
          update: {max_parallel: 1}}

timeline:
  - {id: break, at: 20s, do: change-templates, job: web, broken: true}
  - {id: gc, at: 25s, every: 20s, do: collect-garbage}
  - {id: mend, at: 110s, do: change-templates, job: web}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 10m}

check:
  always:
    - "mark(step.break) && !mark(step.mend) -> service.passing(web) >= 7"
  sometimes:
    - "mark(step.gc) && alloc.failed(web) >= 2"
  eventually:
    - "service.passing(web) == 8"
