# One instance has failed, and the node of the other is lost. The group places nothing until that
# node has had the time to stop its task, so only the fence is a wait that a command can end.
format: sim/1
name: a-failed-instance-waits-for-the-fence-of-its-group

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - {client: {kind: wait-operator, rate: 1/5s, older_than: 30s}}
  - job:
      may_wait: true
      hcl: |
        job "api" {
          group "main" {
            count = 2
            constraint { distinct_hosts = true }
            disconnect { stop_on_client_after = "5m" }
            restart { attempts = 0 }
            reschedule { delay = "5m" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 20s, do: partition, target: "holder(alloc=api[0])", for: 200s}
  - {at: 30s, do: exit-tasks, target: "holder(alloc=api[1])", code: 1}

phases: [{name: chaos, for: 230s}, {name: liveness, converge: 30m}]

check:
  sometimes:
    - "alloc.lost(api) == 1 && alloc.failed(api) == 1 && alloc.running(api) == 0"
  eventually:
    - "alloc.running(api) == 2"
