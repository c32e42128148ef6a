# A scale-down leaves web[1] and web[2]. web[1] is lost, and its late replacement is named web[0].
# A scale-up must not bring back the room of web[1], because another job may have taken it.
format: sim/1
name: a-scale-up-revives-no-room-of-a-renamed-instance

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            count = 3
            constraint { distinct_hosts = true }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 800}
  - {at: 30s, do: crash, target: "holder(alloc=web[0])", for: 200s}
  - {at: 100s, do: scale-job, job: web, count: 2}
  - {at: 130s, do: crash, target: "holder(alloc=web[1])", for: 200s}
  - {at: 280s, do: scale-job, job: web, count: 3}

phases: [{name: chaos, for: 340s}, {name: liveness, converge: 10m}]

check:
  eventually:
    - "alloc.running(web) == 3"
