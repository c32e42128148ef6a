# A version of a system job fails wherever it starts. It comes to one node and no further: the rollout
# fails there, and the job goes back to the version that worked, also across the crash of a leader. All
# nodes but that one are never disturbed.
format: sim/1
name: a-broken-system-job-goes-back

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: agent, type: system, at: 4s, restart_attempts: 0,
          update: {max_parallel: 1, auto_revert: true}}

timeline:
  - {id: change, when: "deployment.successful(agent) == 1", do: register-job, job: agent,
     broken: true}
  - {id: crash, when: "job.version(agent) == 1 && deployment.placed(agent) == 1", do: crash,
     target: leader, restart: 3s}

phases:
  - {name: chaos, for: 50s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "job.version(agent) == 0 || alloc.running(agent) >= 3"
  sometimes:
    - "deployment.failed(agent) == 1"
    - "mark(server.restarted)"
  eventually:
    - "job.version(agent) == 2"
    - "job.revision(agent) == 1"
    - "deployment.successful(agent) == 2"
    - "alloc.current(agent) == 4"
    - "alloc.outdated(agent) == 0"
