# An agent dies while it starts a writer, and comes back cut off. It cannot learn whether it still
# has the volume. It must find the process all the same, to keep stop_on_client_after.
format: sim/1
name: an-unconfirmed-writer-stops-without-servers
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}
world: {tasks: {stop: 1s, start: 2s}}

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
                id = "files"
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
            disconnect {
              stop_on_client_after = "30s"
            }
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
  - {id: cut, when: "mark(volume.mounted)", do: partition, target: "holder(alloc=db[0])", for: 6m}
  - {after: cut + 100ms, do: kill, target: "holder(alloc=db[0])", restart: 5s}

phases:
  - {name: chaos, for: 10m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "tasks.running(db) <= 1"
  eventually:
    - "tasks.running(db) == 1"
