# A lost plugin is collected, and stops slowly when its node returns. The servers ignore it, so the
# node must not report it again with each list of its allocations.
format: sim/1
name: a-collected-plugin-is-not-reported-again

cluster: {servers: 1, nodes: [{count: 1}]}

world:
  tasks: {stop: 28s}

load:
  - job:
      may_wait: true
      hcl: |
        job "plugin" {
          type = "system"
          group "main" {
            task "plugin" {
              driver       = "exec"
              kill_timeout = "30s"
              csi_plugin {
                id   = "disks"
                type = "monolith"
              }
            }
          }
        }
  - job: {id: web, type: service, count: 1, at: 1s}

timeline:
  - {at: 10s, do: partition, target: node(1), for: 70s}
  - {at: 70s, do: collect-garbage}
  - {at: 80s, every: 2s, do: register-job, job: web, in_place: true}

phases: [{name: chaos, for: 140s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(probe.client.plugin_of_unlisted_allocation)"]
