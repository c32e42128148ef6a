# The cluster allows overlap, and a successor waits for room on its node. Its agent restarts, and must
# not claim a wait for the name before it has heard of that default.
format: sim/1
name: a-restarted-agent-names-no-wait-for-a-shared-name
seed: 22002627
budget: {sim: 2h}
cluster:
  servers: {}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0-rc.2}}]
  knobs: {election_timeout: 2s}
world:
  net: {default: {delay: exp(min=0.2ms; mean=17ms)}}
  scheduler: {plan: uniform(1ms..120ms)}
  step: 6ms
  tasks: {stop: uniform(0s..40s)}
load:
  - job:
      at: 19s
      may_wait: true
      ready_after: 5s
      vault: {token_ttl: 31s, token_max_ttl: 62s, lease_ttl: 32s}
      hcl: |
        job "service-1" {
          group "main" {
            count = 2
            update {
              min_healthy_time = "5s"
            }
            volume "data" {
              source = "data"
            }
            network {
              port "http" {
              }
            }
            service {
              port = "http"
              check {
                type = "http"
                path = "/health"
                interval = "6s"
                timeout = "1s"
              }
            }
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              artifact {
                source = "https://example.com/app.tgz"
              }
              vault {
              }
            }
          }
        }
  - job:
      at: 11s
      may_wait: true
      hcl: |
        job "service-2" {
          group "main" {
            count = 2
            update {
              min_healthy_time = "1s"
            }
            volume "data" {
              source = "data"
              access_mode = "single-node-multi-writer"
            }
            task "proxy" {
              driver = "exec"
              resources {
                cpu = 50
              }
              lifecycle {
                hook = "prestart"
                sidecar = true
              }
            }
            task "cleanup" {
              driver = "exec"
              lifecycle {
                hook = "poststop"
              }
            }
            task "app" {
              driver = "docker"
              service {
                provider = "nomad"
              }
              resources {
                cpu = 1900
              }
            }
          }
        }
  - job:
      at: 1s
      may_wait: true
      hcl: |
        job "system-3" {
          type = "system"
          group "main" {
            volume "data" {
              source = "data"
              access_mode = "single-node-multi-writer"
            }
            shutdown_delay = "3s"
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
            }
          }
        }
  - job:
      at: 6s
      may_wait: true
      vault: {token_ttl: 22s, token_max_ttl: 61s, lease_ttl: 15s}
      run_for: 4s
      hcl: |
        job "batch-4" {
          type = "batch"
          group "main" {
            count = 3
            volume "data" {
              source = "data"
            }
            network {
              port "http" {
                static = 8081
              }
            }
            task "app" {
              driver = "exec"
              volume_mount {
                volume = "data"
                destination = "/data"
              }
              vault {
              }
              template {
                data = "config"
                destination = "local/config"
              }
              resources {
                cores = 2
              }
            }
          }
        }
  - {client: {kind: operator, rate: 1/511ms}}
  - {client: {kind: volume-operator, rate: 1/1s}}
timeline:
  - {round: 1, at: 14985ms, do: allow-overlap}
  - {round: 1, at: 17445ms, do: crash, target: server(1), restart: 1565ms}
  - {round: 2, at: 2s, do: register-job, job: batch-4}
  - {round: 2, at: 16s, do: kill, target: nodes}
phases:
  - {name: chaos, for: 31s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 31s}
  - {name: liveness, converge: 15m}
check:
  sometimes:
    - "mark(node.agent.killed) && alloc.pending(service-2) >= 1"
    - "mark(probe.client.obstacle_before_first_list)"
