# One snapshot is from before an import, and revives an allocation that its node has collected since.
# Another is from the import's hold, which the operator then has to release once more.
format: sim/1
name: restores-reach-back-across-an-import

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            update { min_healthy_time = "1s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 10s, do: save-snapshot}
  - {at: 11s, do: drain, target: "holder(alloc=web[0])", for: 10s}
  - {at: 15s, do: import-cluster, for: 5s}
  - {at: 25s, do: collect-allocations, target: nodes}
  - {at: 26s, do: restore-snapshot}
  - {at: 35s, do: import-cluster, for: 5s}
  - {at: 37s, do: save-snapshot}
  - {at: 45s, do: restore-snapshot}
  - {at: 50s, do: register-job, job: web}

phases: [{name: chaos, for: 55s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["count(cluster.released) == 3"]
