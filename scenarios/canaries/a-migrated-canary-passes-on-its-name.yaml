# A canary has the second name, because the first had no allocation then. Its node disconnects, and
# a drain moves its replacement. With the first name for the next canary, two canaries would run.
format: sim/1
name: a-migrated-canary-passes-on-its-name

cluster: {servers: 1, nodes: [{count: 7}], knobs: {heartbeat_ttl: 5s}}

load:
  - job: {id: web, at: 3s, count: 2, distinct_hosts: true, disconnect: {lost_after: 10m},
          update: {canary: 1, min_healthy_time: 10s, progress_deadline: 10m}}

timeline:
  - {at: 2500ms, do: make-ineligible, target: node(3), for: 40s}
  - {at: 2500ms, do: make-ineligible, target: node(4), for: 50s}
  - {at: 2500ms, do: make-ineligible, target: node(5), for: 60s}
  - {at: 2500ms, do: make-ineligible, target: [node(6), node(7)], for: 85s}
  - {at: 20s, do: drain, target: "holder(alloc=web[0])", deadline: 1s, for: 120s}
  - {at: 40s, do: pause-evaluations, target: leader}
  - {at: 41s, do: register-job, job: web}
  - {at: 45s, do: resume-evaluations, target: leader}
  - {at: 60s, do: partition, target: node(3), for: 80s}
  - {at: 90s, do: drain, target: node(5), deadline: 1s, for: 50s}
  - {at: 150s, do: promote, job: web}

phases: [{name: chaos, for: 3m}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.complete(web) == 2 && alloc.running(web) == 3"]
