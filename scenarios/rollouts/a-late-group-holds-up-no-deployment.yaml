# A node goes down, and the two groups wait different times for their tasks to stop. The second group
# is placed when the deployment of the first is already healthy. That deployment must still end.
format: sim/1
name: a-late-group-holds-up-no-deployment

cluster: {nodes: [{count: 2}]}

load:
  - job:
      at: 5s
      hcl: |
        job "web" {
          group "main" {
            disconnect {
              stop_on_client_after = "30s"
            }
            task "app" {
              driver = "exec"
            }
          }
          group "other" {
            disconnect {
              stop_on_client_after = "70s"
            }
            task "app" {
              driver = "exec"
            }
          }
        }

timeline:
  - {at: 4s, do: make-ineligible, target: node(2)}
  - {at: 20s, do: make-eligible, target: node(2)}
  - {at: 25s, do: crash, target: node(1), restart: 120s}

phases:
  - {name: chaos, for: 150s}
  - {name: liveness, converge: 2m}
