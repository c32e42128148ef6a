# An original returns after its drain's deadline, while scheduling is paused. It must not
# displace its replacement.
format: sim/1
name: a-returning-original-that-must-migrate-loses

cluster: {servers: 1, nodes: [{count: 2}], knobs: {heartbeat_ttl: 5s}}

load:
  - job:
      at: 3s
      run_for: 2m
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect {
              lost_after = "10m"
              reconcile  = "keep_replacement"
            }
            reschedule { delay = "15s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: drain, target: "holder(alloc=report[0])", deadline: 35s}
  - {at: 21s, do: kill, target: "holder(alloc=report[0])", restart: 45s}
  - {at: 50s, do: pause-evaluations, target: leader}
  - {at: 70s, do: resume-evaluations, target: leader}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["alloc.unknown(report) == 1 && alloc.running(report) == 1"]
