# Jobs of a namespace that nobody has made are refused until an operator makes it. While something runs in it
# the namespace cannot be deleted, whoever leads; once its job is stopped it can. The job comes back, and has
# to wait until there is a namespace again.
format: sim/1
name: a-namespace-goes-once-nothing-runs-in-it

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}
  knobs: {heartbeat_ttl: 3s}

load:
  - job: {id: web, type: service, count: 3, at: 2s, namespace: team}
  - job: {id: other, type: service, count: 2, at: 2s}

timeline:
  - {id: make, at: 6s, do: create-namespace, name: team}
  - {id: busy, when: "alloc.running(web) == 3", do: delete-namespace, name: team}
  - {id: fallen, after: busy + 50ms, do: crash, target: leader, restart: 3s}
  - {id: quiet, at: 25s, do: stop-job, job: web}
  - {id: gone, at: 35s, do: delete-namespace, name: team}
  - {id: again, at: 42s, do: register-job, job: web}
  - {id: make-again, at: 48s, do: create-namespace, name: team}
  - {id: fallen-too, at: 48100ms, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "alloc.running(web) == 0 || namespace.exists(team)"
  sometimes:
    - "mark(job.refused)"
    - "mark(namespace.created)"
    - "mark(namespace.deleted.refused)"
    - "mark(namespace.deleted)"
    - "namespace.exists(team) == 0 && mark(namespace.deleted)"
  eventually:
    - "namespace.exists(team)"
    - "alloc.running(web) == 3"
    - "alloc.running(other) == 2"
