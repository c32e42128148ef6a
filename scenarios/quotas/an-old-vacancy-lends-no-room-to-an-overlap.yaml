# An operator stops allocations at random, also one that a lower count has already stopped, which
# makes it a vacancy. When the other instance moves at a full quota, it must still wait for room to
# run beside its predecessor.
format: sim/1
name: an-old-vacancy-lends-no-room-to-an-overlap

cluster: {servers: 1, nodes: [{count: 3}]}
world: {scheduler: {plan: 2s}}

load:
  - job:
      at: 6s
      may_wait: true
      hcl: |
        job "web" {
          group "main" {
            count          = 2
            allow_overlap  = true
            shutdown_delay = "3s"
            task "app" {
              driver = "exec"
              resources { memory = 200 }
            }
          }
        }
  - {client: {kind: administrator, rate: 4/1s}}

timeline:
  - {at: 3s, do: set-quota, name: team, job: web, memory: 400}
  - {at: 10s, do: register-job, job: web, count: 1, in_place: true}
  - {at: 12s, do: set-quota, name: team, job: web, memory: 200}

phases: [{name: chaos, for: 90s}, {name: liveness, converge: 10m}]

check:
  sometimes:
    - "job.version(web) == 1 && job.blocked(web) == 1"
