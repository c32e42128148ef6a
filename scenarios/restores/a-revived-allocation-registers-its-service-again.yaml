# A restore brings back an allocation that its node has just removed, and its service with it. The
# node first reports without the allocation, and then runs it and registers the service again.
format: sim/1
name: a-revived-allocation-registers-its-service-again
seed: 3
budget: {sim: 1h}

cluster: {servers: 3, nodes: [{count: 1}]}
world: {net: {default: {delay: exp(min=0.2ms; mean=60ms)}}}

load:
  - job:
      at: 1s
      hcl: |
        job "web" {
          group "main" {
            network {
              port "http" {}
            }
            service {
              name     = "web"
              provider = "nomad"
              port     = "http"
            }
            task "app" {
              driver = "docker"
            }
          }
        }
  - job: {id: other, at: 1s}

timeline:
  - {at: 30s, do: save-snapshot}
  - {at: 31s, do: stop-allocations, target: "holder(alloc=web[0])"}
  - {at: 44s, do: collect-allocations, target: nodes}
  - {at: 44100ms, do: restore-snapshot}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 5m}

check:
  sometimes: ["mark(probe.checks.revived_service_ahead_of_report)"]
  eventually:
    - "mark(cluster.restored) && tasks.running(web) == 1"
