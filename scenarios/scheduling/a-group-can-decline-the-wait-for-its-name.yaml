# With allow_overlap, the instances of a scale-up start while those of the scale-down are still in
# their shutdown delay.
format: sim/1
name: a-group-can-decline-the-wait-for-its-name

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "main" {
            count          = 3
            allow_overlap  = true
            shutdown_delay = "90s"
            update { min_healthy_time = "1s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: scale-job, job: web, count: 1}
  - {at: 25s, do: scale-job, job: web, count: 3}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 30m}]

check:
  always: ["alloc.pending(web) == 0 within 5s"]
  sometimes: ["tasks.running(web) == 5"]
