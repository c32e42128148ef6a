# A record on the node's disk cannot be decoded. The agent stops the task, and the allocation fails
# and is replaced.
format: sim/1
name: a-damaged-record-quarantines-its-allocation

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
            }
          }
        }

timeline:
  - {at: 30s, do: rot, target: nodes}

check:
  sometimes: ["alloc.failed(web) == 1 && alloc.running(web) == 1"]
