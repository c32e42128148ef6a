# The old version's instance is replaced while a canary is on trial, so that replacement is newer
# than the canary that displaces it. During the next rollout, the promoted canary is lost. It must
# be replaced, although the newest allocation of its name was stopped on purpose.
format: sim/1
name: a-promoted-canary-is-replaced-beside-the-next-canary

cluster: {servers: 1, nodes: [{count: 2}]}

load:
  - job:
      at: 4s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            update { canary = 1 }
            disconnect { stop_on_client_after = "20s" }
            task "app" { driver = "exec" }
          }
        }

timeline:
  - {at: 3s, do: make-ineligible, target: node(2), for: 12s}
  - {at: 16s, do: make-ineligible, target: node(1), for: 8s}
  - {at: 20s, do: register-job, job: web}
  - {at: 25s, do: stop-allocations, target: node(1)}
  - {at: 50s, do: promote, job: web}
  - {at: 70s, do: make-ineligible, target: nodes, for: 90s}
  - {at: 71s, do: register-job, job: web}
  - {at: 72s, do: partition, target: node(2), for: 200s}

phases: [{name: chaos, for: 300s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "alloc.lost(web) == 1 && alloc.running(web) == 2"
