# An instance of "major" fails while a smaller one, lost before a scale-down, has no successor. The
# failed one must keep its own room. It must not pass it on, and claim it back at the next plan.
format: sim/1
name: a-failed-instance-keeps-its-room-beside-an-older-lost-one
seed: 30002082
cluster:
  servers: {count: 3, retry_join: names}
  nodes: [{count: 3, class: large, cpu: 4, racks: 2, memory_nodes: 2, devices: 2, system_cores: 1, meta: {fast: yes, flags: "a,b", slots: 10, tool: 1.10.0, beta: 2.0.0-rc.10}, device_mem: 16GiB}, {count: 1, class: small, cpu: 2, mem: 4GiB, racks: 2, datacenter: dc1, meta: {flags: "b,c", slots: 9, tool: 1.9.3, beta: 2.0.0}}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: 10s, acl: true, snapshot_interval: 29s, max_message_bytes: 0, plain_elections: true, schedulers: 2}
world:
  net: {default: {delay: exp(min=0.2ms; mean=5ms)}}
  disk: {default: {fsync: uniform(1ms..15ms)}}
  scheduler: {plan: uniform(1ms..745ms)}
  tasks: {start: uniform(5ms..420ms), stop: uniform(0s..90s), network_fail: 10%}
load:
  - job:
      at: 5s
      may_wait: true
      run_for: 21s
      hcl: |
        job "batch-1" {
          type = "batch"
          constraint {
            operator = "distinct_hosts"
            value = "true"
          }
          group "main" {
            count = 3
            restart {
              attempts = 2
              mode = "fail"
              delay = "4s"
              interval = "20s"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "13s"
              max_delay = "40s"
              delay_function = "constant"
            }
            allow_overlap = true
            max_run_duration = "35s"
            network {
              port "http" {
              }
            }
            task "cleanup" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
              lifecycle {
                hook = "poststop"
              }
            }
            task "worker" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
            task "app" {
              driver = "docker"
              resources {
                cpu = 1500
                memory = 1500
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "trio" {
          group "main" {
            count = 3
            reschedule {
              attempts = 0
              unlimited = true
              delay = "7s"
              max_delay = "40s"
              delay_function = "constant"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "30s"
              progress_deadline = "50s"
            }
            migrate {
              min_healthy_time = "2s"
              healthy_deadline = "30s"
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 32
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "major" {
          namespace = "rivals"
          priority = 90
          group "main" {
            count = 2
            restart {
              attempts = 0
              mode = "fail"
            }
            shutdown_delay = "10s"
            reschedule {
              attempts = 0
              unlimited = true
              delay = "5s"
              max_delay = "40s"
              delay_function = "constant"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "15s"
              progress_deadline = "20s"
              auto_revert = false
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 200
              }
            }
          }
        }
  - job:
      may_wait: true
      hcl: |
        job "minor" {
          namespace = "rivals"
          priority = 10
          group "main" {
            restart {
              attempts = 0
              mode = "fail"
            }
            reschedule {
              attempts = 0
              unlimited = true
              delay = "6s"
              max_delay = "40s"
              delay_function = "fibonacci"
            }
            update {
              min_healthy_time = "1s"
              healthy_deadline = "15s"
              progress_deadline = "20s"
              auto_revert = false
              canary = 1
              auto_promote = true
            }
            task "app" {
              driver = "exec"
              resources {
                cpu = 50
                memory = 100
              }
            }
          }
        }
  - {client: {kind: cas-register, count: 3, keys: 2, rate: 1/937ms}}
  - {client: {kind: subscriber, count: 2, rate: 1/1s}}
  - {client: {kind: tenant, rate: 1/6s}}
  - {client: {kind: operator, rate: 1/507ms}}
timeline:
  - {round: 1, at: 40593ms, do: register-job, job: trio, optional: true}
  - {round: 1, at: 41286ms, do: restart-job, job: trio, optional: true}
  - {round: 1, at: 67923ms, do: restart-job, job: trio, optional: true}
  - {round: 1, at: 68056ms, do: register-job, job: trio, optional: true}
  - {round: 1, at: 82703ms, do: register-job, job: trio, optional: true}
  - {round: 1, at: 83227ms, do: drain, target: "holder(alloc=trio[2])", for: 6s, optional: true}
  - {round: 1, at: 84192ms, do: register-job, job: batch-1, optional: true}
  - {round: 1, at: 84217ms, do: crash, target: nodes, restart: 1s, optional: true}
  - {round: 1, at: 84247ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 85213ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 99483ms, do: set-quota, name: rivals, job: major, memory: 500, optional: true}
  - {round: 1, at: 99501ms, do: register-job, job: major, count: 4, optional: true}
  - {round: 1, at: 126685ms, do: set-quota, name: rivals, job: major, memory: 750, optional: true}
  - {round: 1, at: 146070ms, do: collect-allocations, target: nodes, optional: true}
  - {round: 1, at: 161252ms, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 1, at: 163226ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 163473ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 177928ms, do: set-quota, name: rivals, job: major, memory: 700, optional: true}
  - {round: 1, at: 178158ms, do: register-job, job: major, change: memory, optional: true}
  - {round: 1, at: 196875ms, do: set-quota, name: rivals, job: major, memory: 750, optional: true}
  - {round: 1, at: 211393ms, do: rebalance, goal: empty, optional: true}
  - {round: 1, at: 239419ms, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 1, at: 241057ms, do: set-quota, name: main, job: batch-1, memory: 3265, optional: true}
  - {round: 1, at: 241060ms, do: register-job, job: batch-1, count: 5, optional: true}
  - {round: 1, at: 241182ms, do: drain, target: nodes, for: 9s, optional: true}
  - {round: 1, at: 241397ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 242146ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 255224ms, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 1, at: 255879ms, do: scale-job, job: minor, count: 4, optional: true}
  - {round: 1, at: 256134ms, do: drain, for: 6s, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 257241ms, do: scale-job, job: major, count: 1, optional: true}
  - {round: 1, at: 257870ms, do: register-job, job: major, count: 2, in_place: true, optional: true}
  - {round: 1, at: 257871ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 257980ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 271927ms, do: set-quota, name: rivals, job: major, memory: 700, optional: true}
  - {round: 1, at: 272403ms, do: register-job, job: major, count: 4, optional: true}
  - {round: 1, at: 295738ms, do: set-quota, name: rivals, job: major, memory: 750, optional: true}
  - {round: 1, at: 312781ms, do: collect-allocations, target: nodes, optional: true}
  - {round: 1, at: 326638ms, do: set-quota, name: rivals, job: major, memory: 3000, optional: true}
  - {round: 1, at: 326895ms, do: scale-job, job: major, count: 2, optional: true}
  - {round: 1, at: 327700ms, do: scale-job, job: minor, count: 1, optional: true}
  - {round: 1, at: 342726ms, do: set-quota, name: rivals, job: major, memory: 600, optional: true}
  - {round: 1, at: 342985ms, do: scale-job, job: minor, count: 4, optional: true}
  - {round: 1, at: 343034ms, do: register-job, job: major, optional: true}
  - {round: 1, at: 343305ms, do: exit-tasks, code: 1, target: "holder(alloc=major[0])", optional: true}
  - {round: 1, at: 343560ms, do: scale-job, job: major, count: 2, optional: true}
phases:
  - {name: chaos, for: 432s}
  - {name: liveness, converge: 15m, core: random-quorum, others: cut-off}
check:
  sometimes: ["mark(probe.state.failure_outranks_lost_instance)"]
