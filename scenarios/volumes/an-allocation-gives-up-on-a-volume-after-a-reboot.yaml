# A node reboots, and the plugin fails five times to restore a volume. The allocation that waits for
# it fails, as the manual says, and its group's service leaves the catalog.
format: sim/1
name: an-allocation-gives-up-on-a-volume-after-a-reboot
seed: 2

cluster: {servers: 1, nodes: [{count: 1}]}

world: {tasks: {start: 5s, stop: 0s}}

load:
  - client: {kind: volume-operator, rate: 1/2s}
  - job:
      may_wait: true
      hcl: |
        job "db" {
          group "main" {
            volume "data" { source = "data" }
            service {
              name     = "db"
              provider = "nomad"
            }
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
            }
            task "server" { driver = "exec" }
          }
        }

timeline:
  - {at: 38s, do: restart-tasks, target: node(1), all_tasks: true, optional: true}
  - {at: 48s, do: lose, target: node(1), for: 1s}

phases: [{name: chaos, for: 100s}, {name: liveness, converge: 15m}]

check:
  sometimes:
    - "mark(volume.plugin_failed) && alloc.failed(db) == 1"
    - "mark(probe.client.volume_restore_given_up)"
