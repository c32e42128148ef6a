# The record of a stopping allocation is damaged. Its volume is not deleted before its task has
# ended.
format: sim/1
name: a-quarantined-task-keeps-its-host-volume

cluster: {servers: 1, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      may_wait: true  # the operator may delete the volume once it is free
      hcl: |
        job "writer" {
          group "main" {
            volume "data" {
              type   = "host"
              source = "own"
            }
            task "app" {
              driver       = "exec"
              kill_timeout = "20s"
            }
          }
        }
  - {client: {kind: volume-operator, rate: 1/1s}}

timeline:
  - {at: 30s, every: 40s, do: stop-job, job: writer}
  - {at: 38s, every: 40s, do: rot, target: nodes, optional: true}
  - {at: 55s, every: 40s, do: register-job, job: writer}

phases: [{name: chaos, for: 10m}, {name: liveness, converge: 10m}]
budget: {sim: 1h}

check:
  sometimes: ["mark(volume.deleted) && alloc.failed(writer) > 0"]
