# A cluster moves to new servers, and its agents adopt their tasks. No task starts a second time,
# also when an agent is killed afterwards.
format: sim/1
name: an-import-repeats-no-finished-hook

cluster: {servers: 3, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 2
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
            }
            task "app" { driver = "exec" }
            task "announce" {
              driver = "exec"
              lifecycle { hook = "poststart" }
            }
          }
        }

timeline:
  - {at: 30s, do: import-cluster, for: 10s}
  - {at: 50s, do: kill, target: nodes}

phases: [{name: chaos, for: 90s}]

check:
  always: ["count(task.started) <= 6"]
  sometimes: [mark(probe.workloads.finished_hook_adopted)]
  eventually: ["mark(cluster.replaced) && mark(cluster.released) && tasks.running(web) == 2"]
