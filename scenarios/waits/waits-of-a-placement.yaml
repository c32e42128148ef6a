# A job waits for a paused scheduler, for a held cluster, and for a node. The operator ends each
# wait. `sim explore` branches from each state.
format: sim/1
name: waits-of-a-placement

cluster: {servers: 1, nodes: [{count: 2, cpu: 1}]}

load:
  - client: {kind: wait-operator, older_than: 40s}
  - job:
      at: 5s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 1
            update { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { cpu = 600 }
            }
          }
        }

timeline:
  - {at: 4s, do: pause-evaluations, target: servers}
  - {at: 8s, do: end-wait, kind: scheduler}
  - {at: 15s, do: hold-cluster, for: 20s}
  - {at: 16s, do: scale-job, job: web, count: 3}
  - {at: 20s, do: end-wait, kind: scheduler}
  - {at: 28s, do: end-wait, kind: capacity}
  - {at: 38s, do: resume-evaluations, target: servers}

phases: [{name: chaos, for: 40s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["count(remedy.scheduler) == 2", "mark(remedy.capacity)"]
  eventually: ["alloc.running(web) == 2 && job.blocked(web) == 0"]
