# Sidecars and a gateway start, restart and stop while Consul is down, flaky and empty. Each start has
# its bootstrap file, and no registration or token is left behind.
format: sim/1
name: swarm-of-proxies

cluster: {servers: 1, nodes: [{count: 2}]}

swarm: {families: [delay, task-exit, slow-disk], share: 30%}

load:
  - job:
      at: 3s
      hcl: |
        job "shop" {
          group "web" {
            count          = 2
            shutdown_delay = "3s"
            network { mode = "bridge" }
            service {
              name = "web"
              port = "80"
              connect {
                sidecar_service {}
              }
              check {
                type     = "http"
                path     = "/"
                expose   = true
                interval = "5s"
                timeout  = "1s"
              }
            }
            task "app" { driver = "docker" }
          }
          group "exit" {
            network { mode = "bridge" }
            service {
              name = "exit"
              connect {
                gateway {
                  terminating {
                    service { name = "db" }
                  }
                }
              }
            }
          }
        }

timeline:
  - {at: 3s, do: fail-consul, outage: flaky, for: 30s}
  - {at: 10s, do: kill, target: node(random), restart: 2s}
  - {at: 70s, do: restart-job, job: shop}
  - {at: 110s, do: fail-consul, outage: data-loss}
  - {at: 130s, do: crash, target: node(random), restart: 3s}
  - {at: 130s, do: fail-consul, outage: no-leader, for: 20s}
  - {at: 180s, do: fail-consul, outage: down, for: 20s}
  - {at: 185s, do: register-job, job: shop}
  - {at: 200s, do: fail-consul, outage: flaky, for: 40s}
  - {at: 210s, do: kill, target: nodes, restart: 2s}
  - {at: 280s, do: stop-job, job: shop}

phases:
  - {name: chaos, for: 290s}
  - {name: liveness, converge: 10m}

check:
  sometimes: [mark(consul.proxy_started), mark(consul.deregistered)]
