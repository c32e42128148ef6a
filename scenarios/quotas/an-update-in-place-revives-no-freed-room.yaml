# A lower count leaves only the second instance. It crashes while the plan for a higher count is
# computed, and an older vacancy takes its room. That plan must not give it room again by updating
# it in place.
format: sim/1
name: an-update-in-place-revives-no-freed-room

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
            update { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 20s, do: pause-evaluations, target: leader}
  - {at: 21s, do: stop-allocations, target: "holder(alloc=web[0])"}
  - {at: 22s, do: scale-job, job: web, count: 1}
  - {at: 23s, do: resume-evaluations, target: leader}
  - {at: 50s, do: scale-job, job: web, count: 2}
  - {at: 51s, do: exit-tasks, target: nodes, code: 1}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 2 && alloc.failed(web) == 1"
  eventually:
    - "alloc.running(web) == 2"
