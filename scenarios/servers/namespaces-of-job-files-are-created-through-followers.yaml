# Two job files name namespaces that do not exist yet, and their requests wait on slow followers at
# the same time. Each request has its own ID, so each gets the response of its own entry.
format: sim/1
name: namespaces-of-job-files-are-created-through-followers

cluster: {servers: 3, nodes: [{count: 1}], knobs: {acl: true}}
world: {disk: {default: {fsync: uniform(100ms..190ms)}}, step: 4ms}

load:
  - job:
      hcl: |
        job "one" {
          namespace = "left"
          task "app" { driver = "exec" }
        }
  - job:
      hcl: |
        job "two" {
          namespace = "right"
          task "app" { driver = "exec" }
        }
  - client: {kind: tenant, rate: 1/3s}

phases: [{name: chaos, for: 10s}, {name: liveness, converge: 5m}]

check:
  eventually: ["alloc.running(one) == 1 && alloc.running(two) == 1"]
