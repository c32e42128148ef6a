# The new version of a system job fits on only one of two nodes. Its deployment succeeds, and the
# other node keeps the old version until a stopped job has made room there.
format: sim/1
name: node-without-room-is-updated-later
seeds: 1..3
cluster:
  servers: 1
  nodes: [{count: 2, mem: 4GiB}]
load:
  - job:
      may_wait: true
      hcl: |
        job "agent" {
          type = "system"
          group "main" {
            update {
              max_parallel = 1
              min_healthy_time = "1s"
            }
            task "app" {
              driver = "exec"
              resources {
                memory = 500
              }
            }
          }
        }
  - job: {id: big, count: 1, mem: 2800MiB, at: 5s}
timeline:
  - at: 20s
    do: register-job
    job: agent
    hcl: |
      job "agent" {
        type = "system"
        group "main" {
          update {
            max_parallel = 1
            min_healthy_time = "1s"
          }
          task "app" {
            driver = "exec"
            resources {
              memory = 2000
            }
          }
        }
      }
  - {at: 60s, do: stop-job, job: big}
phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 2m}
check:
  sometimes: ["deployment.successful(agent) && alloc.outdated(agent) == 1 && alloc.current(agent) == 1"]
  eventually: ["alloc.outdated(agent) == 0 && alloc.running(agent) == 2"]
