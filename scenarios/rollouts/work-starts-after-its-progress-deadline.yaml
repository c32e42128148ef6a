# A first version waits for a quota past its deadline, and so does a higher count under auto_revert.
# Each goes on in a new deployment when the quota is raised.
format: sim/1
name: work-starts-after-its-progress-deadline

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
              auto_revert = true
            }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 700}
  - {at: 40s, do: set-quota, name: team, job: web, memory: 900}
  - {at: 55s, do: scale-job, job: web, count: 5}
  - {at: 100s, do: set-quota, name: team, job: web, memory: 1500}

phases: [{name: chaos, for: 110s}, {name: liveness, converge: 10m}]

check:
  always:
    - "deployment.failed(web) <= 2"
  sometimes:
    - "deployment.failed(web) == 1 && job.blocked(web) == 1 && alloc.running(web) == 2"
    - "deployment.failed(web) == 2 && job.version(web) == 1"
  eventually:
    - "alloc.running(web) == 5 && deployment.successful(web) == 2 && job.stable(web) == 2"
