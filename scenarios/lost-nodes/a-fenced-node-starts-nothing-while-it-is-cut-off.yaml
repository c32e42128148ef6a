# A node is cut off while its task waits for a restart. An operator switches it off and fences it,
# and it boots again before the partition ends. The task must not start beside its replacement.
format: sim/1
name: a-fenced-node-starts-nothing-while-it-is-cut-off

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      hcl: |
        job "web" {
          group "main" {
            disconnect { stop_on_client_after = "5m" }
            restart { delay = "60s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 19s, do: exit-tasks, target: "holder(alloc=web[0])", code: 1}
  - {at: 20s, do: partition, target: "holder(alloc=web[0])", for: 200s}
  - {at: 60s, do: end-wait, kind: fence}

phases: [{name: chaos, for: 230s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(remedy.fence) && time < 200s && tasks.running(web) == 1"]
