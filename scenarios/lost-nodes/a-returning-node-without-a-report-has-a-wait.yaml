# The replacement of an unknown allocation is drained. Its own node then returns, but its reports
# are lost. The scheduler waits for that report, so the job must show this wait.
format: sim/1
name: a-returning-node-without-a-report-has-a-wait

cluster:
  servers: 1
  nodes: [{count: 1, class: first}, {count: 1}]
  knobs: {heartbeat_ttl: 30s}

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
  - {at: 30s, do: partition, target: node(1), for: 120s}
  - {at: 130s, do: drain, target: node(2), deadline: 0s}
  - {id: mute, at: 140s, do: drop, messages: allocation-report, from: node(1), for: 70s}

phases: [{name: chaos, for: 220s}, {name: liveness, converge: 15m}]

check:
  sometimes: ["mark(step.mute) && alloc.unknown(web) == 1 && job.blocked(web) == 0"]
