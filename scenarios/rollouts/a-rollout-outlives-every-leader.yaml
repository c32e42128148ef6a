# The leader falls at each stage of a rollout: when it has just been registered, when the canary stands, when
# it has proved itself and promotes itself, in the middle, and before the last allocation. Whoever leads next
# goes on where the rollout is, and its pace is kept throughout.
format: sim/1
name: a-rollout-outlives-every-leader

cluster:
  servers: {count: 5}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}
  knobs: {election_timeout: 500ms}

load:
  - job: {id: web, type: service, count: 6, at: 1s, update: {max_parallel: 1, canary: 1, auto_promote: true, min_healthy_time: 2s, progress_deadline: 5m}}

timeline:
  - {id: change, when: "deployment.successful(web) == 1", do: register-job, job: web}
  - {id: begun, when: "job.version(web) == 1", do: crash, target: leader, restart: 3s}
  - {id: canary, when: "deployment.canaries(web) == 1", do: crash, target: leader, restart: 3s}
  - {id: proved, when: "job.version(web) == 1 && deployment.canaries(web) == 1 && deployment.healthy(web) == 1", do: crash, target: leader, restart: 3s}
  - {id: promoted, when: "job.version(web) == 1 && deployment.canaries(web) == 1 && deployment.unpromoted(web) == 0", do: crash, target: leader, restart: 3s}
  - {id: middle, when: "job.version(web) == 1 && alloc.current(web) == 4", do: crash, target: leader, restart: 3s}
  - {id: last, when: "job.version(web) == 1 && alloc.outdated(web) == 1", do: crash-after-append, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "!mark(step.change) || alloc.running(web) >= 5"
    - "deployment.failed(web) == 0"
  sometimes:
    - "count(raft.leader.elected) >= 6"
  eventually:
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 6"
    - "alloc.outdated(web) == 0"
