# A scale-down has stopped one instance, and the other is lost with all nodes. The servers may run
# the lost work again, so it keeps its room in the quota until a node is back.
format: sim/1
name: lost-batch-work-keeps-its-room-while-no-node-is-up
cluster:
  servers: 1
  nodes: [{count: 2}]
load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 40s}}
  - job:
      at: 4s
      may_wait: true
      run_for: 5s
      exit_code: 1
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            count = 2
            restart { attempts = 0 }
            reschedule {
              attempts       = 3
              delay          = "2m"
            }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }
timeline:
  - {at: 3s, do: set-quota, name: team, job: work, memory: 400}
  - {at: 20s, do: register-job, job: work}
  - {at: 22s, do: scale-job, job: work, count: 1}
  - {at: 42s, do: kill, target: leader, restart: 2s}
  - {at: 97s, do: clog, target: nodes, for: 49s}
phases:
  - {name: chaos, for: 200s}
  - {name: liveness, converge: 10m}
