# A full disk fails an instance before anybody has judged its health. The rollout replaces it, and
# does not wait for a verdict.
format: sim/1
name: a-rollout-replaces-a-failure-without-a-verdict

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: web, at: 5s}

timeline:
  - {at: 4s, do: hold, messages: node-registration, for: 5s}
  - {at: 4500ms, do: fill-disk, target: node(1), for: 3s}

phases: [{name: chaos, for: 30s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.failed(web) == 1 && deployment.running(web) == 1"
  eventually:
    - "deployment.successful(web) == 1"
