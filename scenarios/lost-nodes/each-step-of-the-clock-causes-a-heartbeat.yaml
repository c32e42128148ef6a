# A node's clock steps ahead again and again. Each step may be a suspension, so the node asks the
# servers at once. That is no polling.
format: sim/1
name: each-step-of-the-clock-causes-a-heartbeat
seed: 876169518
budget: {sim: 3h}
cluster:
  servers: {count: 1}
  nodes: [{count: 1, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
world:
  net: {default: {delay: exp(min=0.2ms; mean=11ms)}}
  disk: {default: {fsync: uniform(1ms..7ms)}}
  tasks: {stop: uniform(0s..24s)}
load:
  - job:
      hcl: |
        job "major" {
          namespace = "rivals"
          group "main" {
            count = 2
            disconnect {
              stop_on_client_after = "30s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - job:
      hcl: |
        job "minor" {
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }
timeline:
  - {round: 1, at: 17s, do: strobe-clock, target: node(1), by: 24h, for: 148s, optional: true}
  - {round: 1, at: 16846ms, do: strobe-clock, target: node(1), by: -24h, for: 112s, optional: true}
  - {round: 1, at: 17616ms, do: pause-tasks, target: nodes, for: 117s, optional: true}
phases:
  - {name: chaos, for: 165s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(probe.client.suspension_noticed)"]
