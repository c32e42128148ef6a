# The evaluation of a stop is still waiting when the job is registered. It plans the new job, whose
# deployment must get the priority of that job.
format: sim/1
name: an-old-evaluation-passes-on-no-priority

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 8s, count: 1, priority: 90, update: {min_healthy_time: 2s}}

timeline:
  - {at: 5s, do: pause-evaluations, target: leader}
  - {at: 6s, do: stop-job, job: web}
  - {at: 10s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 20s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["tasks.running(web) == 1"]
