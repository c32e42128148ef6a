# A Connect proxy that runs and does not listen keeps its allocation from being healthy, with and
# without a check of the service's own. That holds across an agent's restart and an outage of Consul.
format: sim/1
name: a-deaf-sidecar-fails-its-deployment

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 3s
      may_wait: true
      tasks: [{name: connect-proxy-web, hangs_after: 0s}]
      hcl: |
        job "unchecked" {
          update {
            min_healthy_time  = "10s"
            healthy_deadline  = "60s"
            progress_deadline = "90s"
          }
          group "web" {
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
        }
  # This proxy stops listening within min_healthy_time.
  - job:
      at: 3s
      may_wait: true
      tasks: [{name: connect-proxy-web, hangs_after: 6s}]
      hcl: |
        job "brief" {
          update {
            min_healthy_time  = "10s"
            healthy_deadline  = "60s"
            progress_deadline = "90s"
          }
          group "web" {
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
        }
  - job:
      at: 3s
      tasks: [{name: connect-proxy-web, ready_after: 25s}]
      hcl: |
        job "slow" {
          update {
            min_healthy_time  = "10s"
            healthy_deadline  = "60s"
            progress_deadline = "90s"
          }
          group "web" {
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
        }
  # Only the second of its two proxies is deaf.
  - job:
      at: 3s
      may_wait: true
      tasks: [{name: connect-proxy-second, hangs_after: 0s}]
      hcl: |
        job "checked" {
          update {
            healthy_deadline  = "60s"
            progress_deadline = "90s"
          }
          group "web" {
            network { mode = "bridge" }
            service {
              name = "first"
              port = "80"
              connect {
                sidecar_service {}
              }
            }
            service {
              name = "second"
              port = "81"
              check {
                type     = "script"
                task     = "app"
                command  = "true"
                interval = "2s"
                timeout  = "1s"
              }
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
        }
  # Both groups decline the check.
  - job:
      at: 3s
      tasks: [{name: connect-proxy-web, hangs_after: 0s}]
      hcl: |
        job "declined" {
          group "by-task-states" {
            update { health_check = "task_states" }
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
          group "without-the-check" {
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service { disable_default_tcp_check = true }
              }
            }
            task "app" { driver = "docker" }
          }
        }

timeline:
  - {at: 22s, do: kill, target: nodes, restart: 2s}
  - {at: 25s, do: fail-consul, outage: down, for: 15s}

phases:
  - {name: chaos, for: 130s}
  - {name: liveness, converge: 5m}

check:
  always:
    - "deployment.successful(unchecked) == 0"
    - "deployment.successful(checked) == 0"
    - "deployment.successful(brief) == 0"
  eventually:
    - "deployment.failed(unchecked) == 1 && deployment.failed(checked) == 1 && deployment.failed(brief) == 1"
    - "deployment.successful(slow) == 1 && deployment.successful(declined) == 1"
