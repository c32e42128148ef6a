# A report is due every minute, but takes 90 seconds. Even a new leader must not start a second one.
# To see it fail, replace "prohibit_overlap: true" by "prohibit_overlap: false".
format: sim/1
name: overrunning-cron
cluster:
  servers: 3
  nodes: [{count: 2}]
load:
  - job: {file: report.hcl, vars: {prohibit_overlap: true}, run_for: 90s, at: 3s}
timeline:
  - {when: "job.children.running(report) == 1", do: crash, target: leader, for: 20s}
phases:
  - {name: chaos, for: 150s}
check:
  always: ["job.children.running(report) <= 1"]
  eventually: ["job.children.dead(report) >= 1"]
