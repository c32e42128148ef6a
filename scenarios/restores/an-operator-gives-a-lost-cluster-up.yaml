# All servers are lost, and no snapshot exists. The nodes wait until an operator allows them to join
# the new servers.
format: sim/1
name: an-operator-gives-a-lost-cluster-up

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: web, type: service, count: 3, at: 3s}

timeline:
  - {id: loss, at: 30s, do: replace-servers}
  - {id: abandon, at: 2m, do: abandon-cluster, target: nodes}
  - {id: again, at: 150s, do: register-job, job: web}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 2m}

check:
  always:
    - "mark(step.loss) && !mark(step.abandon) -> tasks.running(web) == 3"
  sometimes:
    - "nodes.ready == 3 && mark(step.abandon) && tasks.running(web) == 0"
  eventually:
    - "alloc.running(web) == 3 && count(task.started) == 6"
