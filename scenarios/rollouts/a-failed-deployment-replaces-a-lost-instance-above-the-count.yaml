# A lower count leaves only the second instance, and a deployment then fails. The instance is lost
# while no node takes work. It must be replaced when one does, although the first name has no
# predecessor.
format: sim/1
name: a-failed-deployment-replaces-a-lost-instance-above-the-count

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            restart { attempts = 0 }
            update { min_healthy_time = "10s" }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 20s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 22s, do: scale-job, job: web, count: 1}
  - {at: 24s, do: fail-deployment, job: web}
  - {at: 30s, do: make-ineligible, target: nodes, for: 60s}
  - {at: 31s, do: partition, target: "holder(alloc=web[1])", for: 100s}

phases: [{name: chaos, for: 140s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "deployment.failed(web) == 1 && alloc.lost(web) == 1 && job.blocked(web) == 1"
  eventually:
    - "alloc.running(web) == 1"
