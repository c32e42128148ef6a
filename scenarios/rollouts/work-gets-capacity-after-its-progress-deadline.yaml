# A service and a system job lack a node past the deadline, and start when another job has stopped.
format: sim/1
name: work-gets-capacity-after-its-progress-deadline

cluster: {servers: 1, nodes: [{count: 2, mem: 2GiB}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "hog" {
          group "main" {
            count = 1
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 1500 }
            }
          }
        }
  - job:
      at: 10s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 1100 }
            }
          }
        }
  - job:
      at: 12s
      may_wait: true
      hcl: |
        job "agent" {
          type = "system"
          group "main" {
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
            }
            task "app" {
              driver = "exec"
              resources { memory = 600 }
            }
          }
        }

timeline:
  - {at: 50s, do: stop-job, job: hog}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.failed(web) == 1 && alloc.running(web) == 1"
  eventually:
    - "alloc.running(web) == 2 && deployment.successful(web) == 1"
    - "alloc.running(agent) == 2"
