# A drain stops the old allocation while its surge waits for its disk. The node received
# a surge, so it starts the task beside the old one, which is in its shutdown delay.
format: sim/1
name: a-surge-starts-although-it-took-over-meanwhile

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            shutdown_delay = "20s"
            update {
              max_surge        = 1
              min_healthy_time = "1s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: node(2)}
  - {at: 19s, do: make-eligible, target: node(2)}
  - {at: 19s, do: make-ineligible, target: node(1)}
  - {at: 19s, do: stall-disk, target: node(2), delay: 2s, for: 15s}
  - {at: 20s, do: register-job, job: web}
  - {at: 23s, do: drain, target: node(1), for: 30s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "tasks.running(web) == 2"
