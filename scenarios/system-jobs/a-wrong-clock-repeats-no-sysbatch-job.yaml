# A new version of a sysbatch job runs while the leader's clock is a day behind, so its allocations
# get smaller ids than the old ones. It must not run again.
format: sim/1
name: a-wrong-clock-repeats-no-sysbatch-job

cluster: {nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      hcl: |
        job "patch" {
          type = "sysbatch"
          task "app" {
            driver = "exec"
          }
        }

timeline:
  - {at: 10s, do: jump-clock, target: servers, by: -24h, for: 10s}
  - {at: 12s, do: register-job, job: patch}

check:
  eventually: ["alloc.complete(patch) == 4"]
