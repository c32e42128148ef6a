# The allocation that a rolling restart has just restarted fails. The restart waits until its replacement is
# healthy, even if garbage is collected meanwhile, and then goes on.
format: sim/1
name: job-restart-waits-for-the-replacement-of-a-failure

cluster:
  servers: {count: 3}
  nodes: [{count: 3, cpu: 4, mem: 8GiB}]

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 3
            constraint { distinct_hosts = true }
            update { min_healthy_time = "10s" }
            restart { attempts = 0 }
            reschedule { delay = "5s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  # Only the first node hears of the restart at once, so its allocation goes first.
  - {at: 29s, do: pause, target: [node(2), node(3)], for: 4s}
  - {at: 30s, do: restart-job, job: web}
  - {at: 36s, do: exit-tasks, target: node(1), code: 1}
  - {at: 45s, do: collect-garbage}

phases:
  - {name: chaos, for: 110s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "count(task.started) < 3 || tasks.running(web) >= 2"
  eventually:
    - "count(task.started) == 7"
