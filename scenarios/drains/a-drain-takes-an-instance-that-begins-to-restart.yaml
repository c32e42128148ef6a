# One commit grants three restarts and drains one of these instances. The drain stops nothing that
# serves, so the limit of the restarts applies.
format: sim/1
name: a-drain-takes-an-instance-that-begins-to-restart
seed: 91240
cluster:
  servers: {count: 1}
  nodes: [{count: 2, class: large, cpu: 4, racks: 2, memory_nodes: 1, devices: 2}, {count: 2, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc2}]
world:
  net: {default: {delay: exp(min=0.2ms; mean=30ms)}}
  step: 5ms
load:
  - job:
      hcl: |
        job "service-1" {
          group "main" {
            count = 3
            update {
              max_parallel = 3
            }
            task "app" {
              driver = "docker"
            }
          }
        }
timeline:
  - {at: 47s, do: scale-job, job: service-1, count: 4, optional: true}
  - {at: 104515ms, do: restart-job, job: service-1, optional: true}
  - {at: 104572ms, do: drain, target: "holder(alloc=service-1[1])", for: 11s, optional: true}
phases:
  - {name: chaos, for: 123s}
  - {name: liveness, converge: 15m}
