# A rollout fails for lack of room. A small node then takes the replacement of "main", which keeps
# its version, while "big" still fits nowhere. The update of "main" has room, and must follow.
format: sim/1
name: a-rollout-that-lacked-room-goes-on-after-a-replacement

cluster:
  servers: 1
  nodes: [{count: 1, mem: 4GiB}, {count: 1, mem: 1GiB}, {count: 1, mem: 512MiB, class: edge}]

load:
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "web" {
          update {
            min_healthy_time  = "1s"
            healthy_deadline  = "20s"
            progress_deadline = "30s"
          }
          # Its second instance has no room, and misses the progress deadline.
          group "edge" {
            constraint {
              attribute = "${node.class}"
              value     = "edge"
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
          group "main" {
            task "app" {
              driver = "exec"
              resources { memory = 600 }
            }
          }
          group "big" {
            task "app" {
              driver = "exec"
              resources { memory = 2000 }
            }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 97s}
  - {at: 30s, do: drain, target: node(1), deadline: 1s, for: 30m}
  - {at: 40s, do: register-job, job: web, count: 2}

phases: [{name: chaos, for: 300s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["deployment.failed(web) >= 1 && alloc.running(web) == 2"]
