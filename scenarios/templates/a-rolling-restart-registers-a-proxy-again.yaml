# A rolling restart deregisters a service, and its proxy needs the registration to start again.
format: sim/1
name: a-rolling-restart-registers-a-proxy-again

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job:
      at: 3s
      hcl: |
        job "web" {
          group "web" {
            network { mode = "bridge" }
            service {
              name = "web"
              connect {
                sidecar_service {}
              }
            }
            task "app" { driver = "docker" }
          }
        }

timeline:
  - {at: 30s, do: restart-job, job: web}

check:
  sometimes: ["count(consul.proxy_started) == 2"]
