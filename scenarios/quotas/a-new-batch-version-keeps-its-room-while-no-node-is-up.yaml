# Batch work is scaled down and fails, all nodes are drained, and a new version follows. That version
# runs in place of the failure, so the room stays reserved until a node is eligible again.
format: sim/1
name: a-new-batch-version-keeps-its-room-while-no-node-is-up

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 4s
      run_for: 5s
      exit_code: 1
      hcl: |
        job "work" {
          type = "batch"
          group "main" {
            count = 2
            restart { attempts = 0 }
            reschedule { delay = "2m" }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: work, memory: 400}
  - {at: 6s, do: scale-job, job: work, count: 1}
  - {at: 20s, do: drain, target: nodes, for: 40s}
  - {at: 25s, do: register-job, job: work, in_place: true}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(work) == 2 && alloc.failed(work) == 1 && time > 50s"]
