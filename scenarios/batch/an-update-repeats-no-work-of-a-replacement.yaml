# A node disconnects, and a replacement completes its batch work. The job is then updated in place.
# The work must not run again when the original allocation is lost.
format: sim/1
name: an-update-repeats-no-work-of-a-replacement

cluster: {nodes: [{count: 2}]}

load:
  - job:
      at: 5s
      run_for: 30s
      hcl: |
        job "report" {
          type = "batch"
          group "main" {
            disconnect {
              lost_after = "100s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 10s, do: partition, target: "holder(alloc=report[0])", for: 150s}
  - {at: 90s, do: register-job, job: report, in_place: true}

phases:
  - {name: chaos, for: 160s}
  - {name: liveness, converge: 5m}
