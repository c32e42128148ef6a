# A canary's node is cut off. The next canary must wait until that node has stopped the task.
format: sim/1
name: a-lost-canary-is-given-time-to-stop

cluster: {nodes: [{count: 3}]}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            update {
              canary = 1
            }
            disconnect {
              stop_on_client_after = "60s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 20s, do: make-ineligible, target: "holder(alloc=web[0])"}
  - {at: 25s, do: register-job, job: web}
  - {at: 45s, do: partition, target: "holder(alloc=web[0])", for: 100s}
