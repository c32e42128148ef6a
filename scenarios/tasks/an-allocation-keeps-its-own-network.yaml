# Allocations with their own networks run on half of the nodes, and one in ten network setups fails.
# Killed agents recover the networks of running allocations. Lost nodes lose all their networks, and
# the replacements get new ones. No task starts without its network, failed allocations are
# rescheduled elsewhere, and each network is removed with its allocation.
format: sim/1
name: an-allocation-keeps-its-own-network

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 4GiB, bridge: true}
    - {count: 3, cpu: 4, mem: 4GiB}
  knobs: {heartbeat_ttl: 3s}

world:
  tasks: {network_fail: 10%}

load:
  - job: {id: web, type: service, count: 6, at: 1s, network: bridge}
  - job: {id: plain, type: service, count: 6, at: 2s}

timeline:
  - {id: agent, when: "alloc.running(web) == 6", do: kill, target: "holder(alloc=web[0])", restart: 2s}
  - {id: lose, after: agent + 10s, do: lose, target: "holder(alloc=web[1])", restart: 15s}
  - {id: change, after: lose + 30s, do: register-job, job: web}

phases:
  - {name: chaos, for: 60s}
  - {name: liveness, converge: 3m}

check:
  sometimes:
    - "mark(task.network.failed)"
    - "mark(task.network.ended)"
  eventually:
    - "alloc.running(web) == 6 within 2m of liveness"
    - "alloc.running(plain) == 6 within 2m of liveness"
