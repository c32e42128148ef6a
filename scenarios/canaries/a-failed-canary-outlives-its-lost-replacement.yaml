# A canary is cut off and fails. Its replacement is stopped while no node has capacity for another
# one. When the first canary returns as failed, it is replaced, and the rollout ends.
format: sim/1
name: a-failed-canary-outlives-its-lost-replacement

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: web, at: 3s, restart_attempts: 0, distinct_hosts: true, disconnect: {lost_after: 10m},
          update: {canary: 1, auto_promote: true, min_healthy_time: 50s, progress_deadline: 10m}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(2), for: 10s}
  - {at: 2500ms, do: make-ineligible, target: node(3), for: 62s}
  - {at: 60s, do: register-job, job: web}
  - {at: 62s, do: partition, target: node(2), for: 60s}
  - {at: 65s, do: exit-tasks, target: node(2)}
  - {at: 100s, do: drain, target: node(3), deadline: 0}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.unknown(web) == 1 && alloc.complete(web) == 1"
    - "alloc.failed(web) == 1 && deployment.running(web) == 1"
  eventually:
    - "deployment.successful(web) == 2"
