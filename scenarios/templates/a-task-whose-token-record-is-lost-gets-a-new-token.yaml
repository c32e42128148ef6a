# A node's disk fills while a task logs in to Vault, and the agent dies before it can save the token.
# The next agent finds the task running, and must get it a token that it can renew.
format: sim/1
name: a-task-whose-token-record-is-lost-gets-a-new-token

cluster:
  servers: {count: 1}
  nodes: [{count: 1}]

load:
  - job: {id: web, count: 1, at: 5s, vault: {token_ttl: 44s}}

timeline:
  # The outage holds the login back until the disk is full.
  - {at: 4s, do: fail-vault, for: 6s}
  - {at: 9s, do: fill-disk, target: node(1), for: 40s}
  - {when: "tasks.running(web) == 1", do: kill, target: node(1)}

phases:
  - {name: chaos, for: 2m}
  - {name: liveness, converge: 2m}

check:
  eventually:
    - "alloc.running(web) == 1"
