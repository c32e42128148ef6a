# A new version is rolled out while one of the nodes is drained. Neither waits for the other for ever, and
# together they never take more than each of them may alone. The leader falls in the middle.
format: sim/1
name: a-node-is-drained-during-a-rollout

cluster:
  servers: {count: 3}
  nodes:
    - {count: 4, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 8, at: 1s, cpu: 400, update: {max_parallel: 1, min_healthy_time: 2s}}

timeline:
  - {id: change, when: "deployment.successful(web) == 1", do: register-job, job: web}
  - {id: drain, when: "job.version(web) == 1 && alloc.current(web) == 2", do: drain, target: "holder(alloc=web[0])", deadline: 10m}
  - {id: crash, after: drain + 3s, do: crash, target: leader, restart: 3s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 3m}

check:
  always:
    - "!mark(step.change) || alloc.running(web) >= 6"
  sometimes:
    - "nodes.draining == 1 && deployment.running(web) == 1"
  eventually:
    - "mark(node.drained) && nodes.draining == 0"
    - "deployment.successful(web) == 2"
    - "alloc.current(web) == 8"
    - "alloc.outdated(web) == 0"
