# A drain stops the first instance, and no node takes its replacement. A lower count frees its room.
# When the drain stops the second instance, only that one keeps room.
format: sim/1
name: room-that-a-lower-count-has-freed-stays-free

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 6s
      hcl: |
        job "web" {
          group "main" {
            count          = 2
            shutdown_delay = "5s"
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 30s, do: drain, target: node(1), for: 60s}
  - {at: 50s, do: scale-job, job: web, count: 1}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 1 && alloc.running(web) == 0"
  eventually:
    - "alloc.running(web) == 1"
