# A node reports that an allocation has released its restart slot, and its agent dies before that is on
# the disk. The next agent reports the old request again. The slot has gone to another allocation by then.
format: sim/1
name: a-released-restart-slot-is-not-taken-back
cluster:
  nodes: [{count: 3}]
world:
  disk: {default: {fsync: 30ms}}
load:
  - job:
      hcl: |
        job "web" {
          type = "system"
          update { min_healthy_time = "3s" }
          group "main" {
            task "app" { driver = "exec" }
          }
        }
timeline:
  - {at: 20s, do: restart-job, job: web}
  - {at: 22s, do: crash-in-write, target: nodes, restart: 10ms, optional: true}
phases:
  - {name: chaos, for: 40s}
