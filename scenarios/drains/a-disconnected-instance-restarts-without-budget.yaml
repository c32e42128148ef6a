# A rolling restart waits for the replacement of one instance. The node of another one disconnects.
# That instance is out of service then, so its turn costs no budget.
format: sim/1
name: a-disconnected-instance-restarts-without-budget

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count          = 3
            shutdown_delay = "60s"
            constraint { distinct_hosts = true }
            disconnect {
              lost_after = "10m"
              replace    = false
            }
            update { min_healthy_time = "60s" }
            network {
              port "http" {}
            }
            service {
              provider = "nomad"
              port     = "http"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 68s, do: stop-allocations, target: node(2)}
  - {at: 70s, do: restart-job, job: web}
  - {at: 72s, do: partition, target: node(1), for: 40s}

phases: [{name: chaos, for: 120s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "mark(job.restarted) && alloc.unknown(web) == 1"
  eventually:
    - "alloc.running(web) == 3"
