# The leader removes a non-voter during a partition. The non-voter has no election timer, so it
# must notice the silence of its leader in another way.
format: sim/1
name: a-removed-non-voter-asks-to-rejoin
seed: 609119
budget:
  sim: 7200s
  events: 20000000

cluster:
  servers: {}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 4}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1}]

load:
  - job:
      at: 2s
      may_wait: true
      hcl: |
        job "service-1" {
          group "main" {
            task "app" {
              driver = "docker"
            }
          }
        }

timeline:
  - {round: 1, at: 23s, do: crash-after-append, target: leader, restart: 3s, optional: true}
  - {round: 1, at: 24s, do: register-job, job: service-1, optional: true}
  - {round: 2, at: 22s, do: partition, shape: bridge, target: servers, for: 87s, optional: true}
  - {round: 2, at: 118s, do: partition, shape: ring, target: servers, for: 21s, optional: true}
  - {round: 2, at: 132s, do: partition, shape: bridge, target: servers, for: 116s, optional: true}

phases:
  - {name: chaos, for: 32s}
  - {name: rest, converge: 15m}
  - {name: chaos, for: 256s}
  - {name: liveness, converge: 15m}

check:
  sometimes:
    - "mark(probe.server.non_voter_doubts_membership) && mark(probe.server.removal_learnt_from_peer)"
