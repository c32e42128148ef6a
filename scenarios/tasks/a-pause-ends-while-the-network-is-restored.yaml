# A pause ends just after a restarted agent has found its stopping tasks again. The agent is killed
# once more, and the tasks exit meanwhile. The pause caused those exits, so they are no failures.
format: sim/1
name: a-pause-ends-while-the-network-is-restored

cluster: {servers: 1, nodes: [{count: 1, bridge: true}]}
world: {tasks: {stop: 30s}}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            network { mode = "bridge" }
            restart {
              attempts = 0
              mode     = "fail"
            }
            task "app" { driver = "exec" }
            task "proxy" {
              driver = "exec"
              lifecycle {
                hook    = "poststart"
                sidecar = true
              }
            }
          }
        }

timeline:
  - {at: 30s, do: pause-tasks, target: node(1), for: 354ms}
  - {at: 30255ms, do: kill, target: node(1), restart: 1s}
  - {at: 34017ms, do: kill, target: node(1), restart: 1s}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  always: ["alloc.failed(web) == 0"]
  sometimes: ["count(task.recovered) == 2"]
