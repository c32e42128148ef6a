# A crowded cluster is rebalanced, drained and limited by a quota, while machines fail.
format: sim/1
name: swarm-of-upkeep

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, datacenter: dc1, mem: 4GiB}
    - {count: 2, datacenter: dc2, mem: 4GiB}
  knobs: {election_timeout: 400ms, snapshot_interval: 7s}

swarm:
  families: [partition, crash, agent-crash, node-loss, slow-plans, garbage]
  share: 30%
  stability: {min: 1s, max: 12s}

load:
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count = 4
            spread { attribute = "${node.datacenter}" }
            update {
              min_healthy_time = "1s"
              max_surge = 1
            }
            migrate {
              min_healthy_time = "2s"
              max_surge = 2
            }
            task "app" {
              driver = "exec"
              resources { memory = 600 }
            }
          }
        }
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "api" {
          group "main" {
            count = 4
            spread {
              attribute = "${node.datacenter}"
              target "dc2" { percent = 75 }
            }
            update { min_healthy_time = "1s" }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 400 }
            }
          }
        }
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "edge" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            affinity {
              attribute = "${node.datacenter}"
              value = "dc2"
            }
            update { min_healthy_time = "1s" }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 300 }
            }
          }
        }
  - job:
      at: 26s
      may_wait: true
      hcl: |
        job "large" {
          group "main" {
            count = 2
            update { min_healthy_time = "1s" }
            migrate { min_healthy_time = "1s" }
            task "app" {
              driver = "exec"
              resources { memory = 3600 }
            }
          }
        }

timeline:
  - {at: 2s, do: make-ineligible, target: "node(datacenter=dc2)", for: 8s, optional: true}
  - {at: 12s, every: 17s, do: rebalance, optional: true}
  - {at: 40s, do: set-quota, name: team, job: web, memory: 5000, optional: true}
  - {at: 42s, do: register-job, job: web, optional: true}
  - {at: 43s, do: register-job, job: api, optional: true}
  - {at: 50s, do: stop-job, job: large, optional: true}
  - {at: 55s, do: set-quota, name: team, job: web, memory: 5300, optional: true}
  - {at: 65s, do: drain, target: "holder(alloc=web[0])", optional: true}
  - {at: 76s, do: rebalance, goal: empty, optional: true}
  - {at: 79s, do: cancel-rebalance, optional: true}

phases:
  - {name: chaos, for: 90s}
  - {name: liveness, converge: 15m}

check:
  sometimes:
    - "mark(rebalance.moved)"
    - "mark(allocation.surged)"
    - "mark(snapshot.pruned)"
