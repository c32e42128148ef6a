# The service of a quarantined allocation is deregistered before its task has stopped.
format: sim/1
name: a-quarantined-allocation-leaves-the-catalog

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            task "app" {
              driver = "exec"
              service {
                name = "web"
                provider = "nomad"
                port = "80"
              }
            }
          }
        }

timeline:
  - {at: 30s, do: rot, target: nodes}

check:
  sometimes: ["mark(task.recovered) && count(task.stopped) == 0 && service.instances(web) == 0"]
