# A node reboots while a poststop task starts. The agent repeats that start only after the plugin
# has attached the host volume again.
format: sim/1
name: a-repeated-poststop-start-waits-for-its-volume

cluster: {servers: 1, nodes: [{count: 1}]}

world:
  tasks: {start: 5s, stop: 0s}

load:
  - client: {kind: volume-operator, rate: 1/5s}
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            volume "data" { source = "data" }
            task "cleanup" {
              driver = "exec"
              lifecycle { hook = "poststop" }
            }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {id: stop, when: "alloc.running(web) == 1", do: stop-job, job: web}
  - {after: stop + 2s, do: crash, target: node(1), restart: 1s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes:
    - "mark(probe.client.repeated_start_awaits_volumes)"
