# Two canaries of a new version are promoted as soon as both are healthy, and not before; the rest follows
# without anybody's help.
format: sim/1
name: canaries-promote-themselves

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 5, at: 1s, update: {max_parallel: 1, canary: 2, auto_promote: true}}

timeline:
  - {id: change, at: 12s, do: register-job, job: web}
  - {id: crash, when: "deployment.unpromoted(web) == 1 && alloc.current(web) >= 1", do: crash,
     target: leader, restart: 3s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "deployment.unpromoted(web) == 0 || alloc.outdated(web) == 5"
  sometimes:
    - "deployment.unpromoted(web) == 1 && alloc.current(web) >= 1"
    - "deployment.canaries(web) == 2 && deployment.unpromoted(web) == 0 && alloc.outdated(web) >= 1"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 5"
    - "alloc.outdated(web) == 0"
