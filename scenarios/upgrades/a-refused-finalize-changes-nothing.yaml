# An operator keeps trying to finalize, although only one server is upgraded. A refusal is no change
# of the rules, so the leader does not plan its blocked evaluations again.
format: sim/1
name: a-refused-finalize-changes-nothing

cluster: {servers: {count: 3, level: 5}, nodes: [{count: 1, cpu: 1}]}

load:
  - job:
      may_wait: true
      hcl: |
        job "large" {
          group "main" {
            task "app" {
              driver = "exec"
              resources { cpu = 9000 }
            }
          }
        }

timeline:
  - {at: 10s, do: upgrade, target: server(3), level: 6}
  - {at: 15s, do: finalize, target: leader, every: 10s}

phases: [{name: chaos, for: 70s}, {name: liveness, converge: 10m}]

check:
  sometimes: ["mark(upgrade.finalized.refused)"]
