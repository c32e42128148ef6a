# Two groups of a system job need the same port, and both fail. The failure of one frees the port and
# unblocks the other. That must not become a loop. The failed deployment causes one more round.
format: sim/1
name: two-failing-system-groups-do-not-take-turns
cluster:
  nodes: [{count: 2}]
world:
  tasks: {start: uniform(5ms..2s)}
load:
  - job:
      at: 3s
      may_wait: true
      run_for: 2s
      exit_code: 1
      hcl: |
        job "proxy" {
          type = "system"
          group "one" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            network {
              port "http" { static = 8080 }
            }
            task "app" { driver = "exec" }
          }
          group "two" {
            restart {
              attempts = 0
              mode     = "fail"
            }
            network {
              port "http" { static = 8080 }
            }
            task "app" { driver = "exec" }
          }
        }
phases:
  - {name: chaos, for: 20s}
  - {name: liveness, converge: 1m}
check:
  always: ["alloc.failed(proxy) <= 8"]
  eventually: ["alloc.failed(proxy) >= 4"]
