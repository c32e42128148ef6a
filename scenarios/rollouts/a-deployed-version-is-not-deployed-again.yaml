# An allocation of the first version is drained and never replaced. After the second version has
# been rolled out, a new allocation gets that name. This is no update, so it starts no deployment.
format: sim/1
name: a-deployed-version-is-not-deployed-again

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          constraint { distinct_hosts = true }
          update { min_healthy_time = "2s" }
          group "main" {
            count = 3
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: drain, target: "holder(alloc=web[1])", deadline: 0s, for: 60s}
  - {at: 25s, do: register-job, job: web, count: 2}
  - {at: 60s, do: drain, target: "holder(alloc=web[2])", deadline: 0s, for: 30s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["job.version(web) == 1 && tasks.running(web) == 1"]
