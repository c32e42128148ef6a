# An instance is lost, and a new version's deployment fails for lack of room. An operator marks the
# version stable. When the node returns, the replacement may get that version.
format: sim/1
name: a-stable-version-replaces-a-lost-instance-without-a-deployment

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            update {
              min_healthy_time  = "1s"
              healthy_deadline  = "10s"
              progress_deadline = "20s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }
  - {client: {kind: operator, rate: 1/1s}}

timeline:
  - {at: 10s, do: lose, target: node(2), for: 110s}
  - {at: 50s, do: register-job, job: web, in_place: true}

phases: [{name: chaos, for: 150s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.stable(web) == 2 && deployment.failed(web) == 1"
  eventually:
    - "alloc.current(web) == 2"
