# The plan of an update stops an allocation on one node, and its replacement on another is rejected.
# The instance is still wanted, so the quota keeps its room, and its successor names it.
format: sim/1
name: a-half-committed-update-keeps-its-room

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 1s, do: make-ineligible, target: node(2)}
  - {at: 20s, do: set-quota, name: main, job: web, memory: 1000}
  - {at: 30s, do: make-eligible, target: node(2)}
  - {at: 31s, do: make-ineligible, target: node(1)}
  - {at: 40s, do: partition, target: node(1), for: 100s}
  - {at: 41s, do: register-job, job: web}
  - {at: 42s, do: make-ineligible, target: node(2), for: 60s}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.lost(web) == 1 && alloc.total(web) == 1"]
