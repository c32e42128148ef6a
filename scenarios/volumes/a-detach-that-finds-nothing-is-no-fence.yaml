# The writer's agent dies, and its task goes on. The plugin answers the detach with NotFound. The
# replacement waits until the agent is back.
format: sim/1
name: a-detach-that-finds-nothing-is-no-fence
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - client: {kind: csi-operator, rate: 1/2s}
  - job:
      hcl: |
        job "plugin" {
          type = "system"
          group "g" {
            restart {
              attempts = 10
              delay = "1s"
              interval = "30s"
              mode = "delay"
            }
            task "p" {
              driver = "exec"
              csi_plugin {
                id = "forgetful"
                type = "monolith"
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "db" {
          group "g" {
            volume "v" {
              type = "csi"
              source = "data"
              access_mode = "single-node-writer"
              attachment_mode = "file-system"
            }
            task "t" {
              driver = "exec"
              kill_timeout = "30s"
            }
          }
        }

timeline:
  - {when: "alloc.running(db) == 1", do: kill, target: "holder(alloc=db[0])", restart: 3m}

phases:
  - {name: chaos, for: 8m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
  sometimes:
    - "alloc.lost(db) == 1"
  eventually:
    - "tasks.running(db) == 1"
