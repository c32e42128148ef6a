# A record of an allocation is damaged while its job is purged and run again. The new allocation
# must wait for the old task, although the agent no longer knows that task's port.
format: sim/1
name: a-quarantined-allocation-holds-its-resources

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            network {
              port "http" {
                static = 80
              }
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 30s, do: rot, target: nodes}
  - {at: 30100ms, do: stop-job, job: web, purge: true}
  - {at: 32s, do: register-job, job: web}

check:
  sometimes: ["mark(task.recovered) && alloc.pending(web) > 0"]
