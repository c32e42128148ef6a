# Operators create, resize and delete dynamic host volumes while nodes are lost and a plugin fails.
# Jobs compete for the volumes and are updated. No volume gets a second writer, none is deleted
# under a task, and a sticky allocation returns to its data.
format: sim/1
name: swarm-of-volumes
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
  - client: {kind: volume-operator, count: 2, rate: 2/s}
  - job:
      may_wait: true
      every: 25s
      hcl: |
        job "db" {
          update { min_healthy_time = "1s" }
          group "main" {
            count = 2
            volume "data" {
              source      = "data"
              sticky      = true
              access_mode = "single-node-single-writer"
            }
            restart { delay = "1s" }
            task "server" { driver = "exec" }
          }
        }
  - job:
      may_wait: true
      every: 20s
      hcl: |
        job "rival" {
          update { min_healthy_time = "1s" }
          group "writer" {
            count = 2
            volume "data" { source = "data" }
            task "app" { driver = "exec" }
          }
          group "shards" {
            count = 2
            volume "own" {
              source    = "shard"
              per_alloc = true
            }
            task "app" { driver = "exec" }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "logs" {
          type = "system"
          group "main" {
            volume "spool" {
              source      = "spool"
              access_mode = "single-node-single-writer"
            }
            task "ship" { driver = "exec" }
          }
        }
timeline:
  - {at: 18s, every: 20s, do: stop-job, job: rival, optional: true}
  - {at: 30s, every: 30s, do: lose, target: node(random), for: 1s, optional: true}
  - {at: 40s, do: stop-job, job: db, optional: true}
  - {at: 70s, do: stop-job, job: db, purge: true, optional: true}
phases:
  - {name: chaos, for: 105s}
  - {name: liveness, converge: 15m}
check:
  sometimes: ["mark(volume.mounted)", "mark(volume.deleted)", "mark(volume.plugin_failed)"]
