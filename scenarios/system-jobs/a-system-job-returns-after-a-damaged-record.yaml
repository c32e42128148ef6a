# A system allocation is quarantined for a damaged record. It cannot crash the agent, so the agent's
# next restart brings it back.
format: sim/1
name: a-system-job-returns-after-a-damaged-record

cluster: {servers: {count: 1}, nodes: [{count: 1}]}
world: {tasks: {stop: 20s}}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          type = "system"
          group "main" {
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 30s, do: rot, target: nodes}
  - {at: 45s, do: kill, target: nodes}

check:
  sometimes: ["alloc.failed(web) == 1 && alloc.running(web) == 1"]
