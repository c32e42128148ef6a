# The servers collect two allocations of a lost node, one of which was already stopping. No wait
# shows them when the node returns, and no command can name them. So they skip their shutdown_delay.
format: sim/1
name: a-collected-allocation-stops-without-its-delay

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver         = "exec"
              shutdown_delay = "2h"
            }
          }
        }
  - job:
      at: 5s
      hcl: |
        job "old" {
          group "main" {
            task "app" {
              driver         = "exec"
              shutdown_delay = "2h"
            }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2), for: 10s}
  - {at: 15s, do: stop-job, job: old}
  - {at: 20s, do: partition, target: node(1), for: 70s}
  - {at: 70s, do: collect-garbage}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 5m}]

check:
  eventually: ["tasks.running(old) == 0", "tasks.running(web) == 1"]
