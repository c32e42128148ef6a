# A deployment begins while the replacement of a lost allocation waits for stop_on_client_after. It
# succeeds only when that replacement is healthy too.
format: sim/1
name: a-deployment-includes-a-replacement-that-waits
cluster: {servers: 1, nodes: [{count: 3}]}
load:
  - job: {id: db, count: 2, at: 5s, distinct_hosts: true, update: {min_healthy_time: 10s}, disconnect: {stop_on_client_after: 40s}}
timeline:
  - {at: 30s, do: partition, target: "holder(alloc=db[0])", for: 150s}
  - {when: "alloc.lost(db) == 1", do: register-job, job: db, in_place: true}
  - {when: "alloc.lost(db) == 1 && alloc.pending(db) == 1", do: pause-deployment, job: db}
  - {when: "deployment.paused(db) == 1", do: resume-deployment, job: db}
phases: [{name: chaos, for: 3m}]
check:
  always: ["deployment.successful(db) == 2 -> deployment.healthy(db) == 2"]
  sometimes: ["deployment.successful(db) == 2"]
