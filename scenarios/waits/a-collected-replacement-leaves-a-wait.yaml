# The replacement of an unknown allocation is drained and collected, and no node takes another. The
# unknown allocation does not fill the group, so the job still shows why it waits.
format: sim/1
name: a-collected-replacement-leaves-a-wait

cluster: {servers: 1, nodes: [{count: 1, class: first}, {count: 1}]}

load:
  - job:
      at: 3s
      may_wait: true
      hcl: |
        job "web" {
          affinity {
            attribute = "${node.class}"
            value     = "first"
            weight    = 100
          }
          group "main" {
            disconnect { lost_after = "10m" }
            reschedule { delay = "6s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 42s, do: partition, target: node(1), for: 100s}
  - {at: 85s, do: drain, target: node(2), for: 102s}
  - {at: 91s, do: drain, target: node(1), deadline: 0s}
  - {at: 92s, do: collect-garbage}

phases: [{name: chaos, for: 190s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["alloc.unknown(web) == 1 && alloc.running(web) == 0 && job.blocked(web) == 1"]
