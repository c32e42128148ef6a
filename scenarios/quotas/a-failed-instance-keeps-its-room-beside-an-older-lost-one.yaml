# An instance fails while a smaller one, lost before a scale-down, has no successor. The failed one
# must keep its own room. It must not pass it on, and claim it back at the next plan.
format: sim/1
name: a-failed-instance-keeps-its-room-beside-an-older-lost-one

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            restart { attempts = 0 }
            reschedule {
              unlimited      = true
              delay          = "5s"
              delay_function = "constant"
            }
            update { min_healthy_time = "5s" }
            task "app" {
              driver = "exec"
              resources { memory = 100 }
            }
          }
        }

timeline:
  - {at: 15s, do: set-quota, name: team, job: web, memory: 1000}
  # The pause keeps the second instance at the smaller version until its node is lost.
  - {at: 20s, do: register-job, job: web, change: memory}
  - {at: 22s, do: pause-deployment, job: web}
  - {at: 23s, do: crash, target: "holder(alloc=web[1])", restart: 100s}
  - {at: 30s, do: fail-deployment, job: web}
  # No plan may touch the failed instance before the scale-down.
  - {at: 68s, do: pause-evaluations, target: leader}
  - {at: 69s, do: make-ineligible, target: "holder(alloc=web[0])", for: 30s}
  - {at: 70s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 71s, do: register-job, job: web, count: 1, in_place: true}
  - {at: 72s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 130s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.state.failure_outranks_lost_instance)"]
