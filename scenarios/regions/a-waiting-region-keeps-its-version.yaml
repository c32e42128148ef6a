# A broken version fails in the first region. A drain in the second region replaces its allocations
# with the version that they had.
format: sim/1
name: a-waiting-region-keeps-its-version
cluster: {servers: 1, nodes: [{count: 3}]}
phases: [{name: chaos, for: 4m}]
regions:
  - name: east
  - name: west
    timeline:
      - {id: go, at: 150s, do: drain, target: [node(1), node(2)], deadline: 20s}
    check:
      always: ["mark(step.go) -> count(task.failed) == 0"]
      eventually: ["alloc.running(web) == 3"]
federation:
  jobs:
    - id: web
      count: 3
      update: {max_parallel: 1, min_healthy_time: 2s, healthy_deadline: 20s, progress_deadline: 30s}
      strategy: {max_parallel: 1}
      regions: [{name: east}, {name: west}]
  timeline:
    - {at: 10s, do: run-job, job: web}
    - {at: 60s, do: run-job, job: web, revision: 2, broken: true}
