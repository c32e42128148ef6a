# The first of two instances crashes while the plan for a count of one is computed. That plan would
# stop the other instance, so it is made again.
format: sim/1
name: a-scale-down-keeps-the-instance-that-runs

cluster: {servers: 1, nodes: [{count: 2}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            restart { attempts = 0 }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 40s, do: scale-job, job: web, count: 1}
  - {at: 41s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}

phases: [{name: chaos, for: 80s}, {name: liveness, converge: 10m}]

check:
  always:
    - "job.version(web) == 1 -> tasks.running(web) >= 1"
  sometimes:
    - "job.version(web) == 1 && alloc.failed(web) == 1"
