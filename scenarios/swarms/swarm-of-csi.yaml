# Jobs compete for CSI volumes while nodes are lost, cut off and drained, and while plugins fail, hang
# and lose their responses. No volume gets a second writer, the calls keep their order, and no claim
# or mount is left at rest. The plugin "files" cannot fence a node.
format: sim/1
name: swarm-of-csi
cluster:
  servers: {count: 3}
  nodes: [{count: 3}]
  knobs: {election_timeout: 1s, tick: 250ms, heartbeat_ttl: 5s, schedulers: 2}
world:
  tasks: {stop: uniform(0s..4s)}
swarm:
  families: [loss, delay, partition, crash, pause, node-loss, agent-crash, task-exit, drain, garbage,
             full-disk, slow-plans, slow-cleanups, small-snapshots, followers-plan, wire]
  share: 25%
  stability: {min: 500ms, max: 10s}
load:
  - client: {kind: csi-operator, rate: 2/s}
  - client: {kind: variable-writer, rate: 1/10s}  # the servers then have root keys
  - job:
      hcl: |
        job "nodes" {
          type = "system"
          group "disks" {
            restart {
              delay    = "1s"
              interval = "30s"
              attempts = 10
              mode     = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "disks"
                type = "node"
              }
            }
          }
          group "files" {
            restart {
              delay    = "1s"
              interval = "30s"
              attempts = 10
              mode     = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "files"
                type = "monolith"
              }
            }
          }
        }
  - job:
      hcl: |
        job "controller" {
          update { min_healthy_time = "1s" }
          group "disks" {
            count = 2
            restart {
              delay    = "1s"
              interval = "30s"
              attempts = 10
              mode     = "delay"
            }
            task "plugin" {
              driver = "exec"
              csi_plugin {
                id   = "disks"
                type = "controller"
              }
            }
          }
        }
  - job:
      may_wait: true
      every: 25s
      hcl: |
        job "db" {
          update { min_healthy_time = "1s" }
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
        }
  - job:
      may_wait: true
      every: 20s
      hcl: |
        job "rival" {
          update { min_healthy_time = "1s" }
          group "writer" {
            volume "data" {
              type            = "csi"
              source          = "data"
              access_mode     = "single-node-writer"
              attachment_mode = "file-system"
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
          group "shards" {
            count = 2
            volume "data" {
              type            = "csi"
              source          = "shard"
              access_mode     = "single-node-single-writer"
              attachment_mode = "file-system"
              per_alloc       = true
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
        }
  - job:
      may_wait: true
      every: 35s
      hcl: |
        job "site" {
          update { min_healthy_time = "1s" }
          group "author" {
            volume "data" {
              type            = "csi"
              source          = "pages"
              access_mode     = "multi-node-single-writer"
              attachment_mode = "file-system"
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
          group "web" {
            count = 2
            volume "data" {
              type            = "csi"
              source          = "pages"
              access_mode     = "multi-node-single-writer"
              attachment_mode = "file-system"
              read_only       = true
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            volume "data" {
              type            = "csi"
              source          = "spool"
              access_mode     = "multi-node-multi-writer"
              attachment_mode = "file-system"
            }
            restart { delay = "1s" }
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 18s, every: 20s, do: stop-job, job: rival, optional: true}
  - {at: 30s, do: lose, target: node(random), for: 1s, optional: true}
  - {at: 45s, do: partition, target: node(random), for: 40s, optional: true}
  - {at: 70s, do: stop-job, job: db, purge: true, optional: true}
phases:
  - {name: chaos, for: 105s}
  - {name: liveness, converge: 20m}
check:
  sometimes: ["mark(volume.mounted)", "mark(volume.sealed)", "mark(volume.fenced)", "mark(volume.plugin_failed)", "mark(plugin.restarted)"]
