# Two canaries wait for a quota past the deadline. Room for one lets a new deployment try the
# version, which is broken. More room then starts nothing of it.
format: sim/1
name: a-broken-canary-does-not-spread-when-room-comes

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 3
            update {
              min_healthy_time = "1s"
              healthy_deadline = "10s"
              progress_deadline = "15s"
              canary = 2
              auto_promote = true
            }
            restart {
              attempts = 0
              mode = "fail"
            }
            
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 600}
  - {at: 20s, do: register-job, job: web, broken: true}
  - {at: 50s, do: set-quota, name: team, job: web, memory: 800}
  - {at: 100s, do: set-quota, name: team, job: web, memory: 3000}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 10m}]

check:
  always:
    - "job.version(web) == 1 -> alloc.outdated(web) == 3"
  sometimes:
    - "deployment.failed(web) == 1 && job.blocked(web) == 1"
  eventually:
    - "deployment.failed(web) == 2 && alloc.current(web) == 0"
