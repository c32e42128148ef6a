# The servers carry out a rolling restart, one allocation at a time. The leader crashes and all node agents are
# killed in the middle of it. Every task still restarts exactly once, and no allocation is replaced.
format: sim/1
name: job-restart-survives-leader-and-agent-crashes

cluster:
  servers: {count: 3}
  nodes: [{count: 3, cpu: 4, mem: 8GiB}]

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            count = 5
            update { min_healthy_time = "4s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: restart-job, job: web}
  - {at: 26s, do: crash, target: leader, restart: 5s}
  - {at: 33s, do: kill, target: nodes, restart: 1s}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 2m}

check:
  always:
    - "count(task.started) <= 10"
    - "count(task.started) < 5 || tasks.running(web) >= 4"
  eventually:
    - "count(task.started) == 10"
