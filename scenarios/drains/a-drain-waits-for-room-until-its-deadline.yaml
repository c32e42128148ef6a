# The only node of its kind is drained. What it runs has nowhere to go: at the deadline it is stopped
# all the same and waits, blocked, until the drain is called off and the node takes work again.
format: sim/1
name: a-drain-waits-for-room-until-its-deadline

cluster:
  servers: {count: 3}
  nodes:
    - {count: 1, class: disk, cpu: 4, mem: 8GiB}
    - {count: 2, class: plain, cpu: 4, mem: 8GiB}

load:
  - job: {id: store, type: service, count: 3, at: 1s, class: disk}

timeline:
  - {id: drain, when: "alloc.running(store) == 3", do: drain, target: node(1), deadline: 30s}
  - {id: back, after: drain + 60s, do: undrain, target: node(1)}

phases:
  - {name: chaos, for: 100s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "node.drained(1) == 1 && alloc.running(store) == 0"
    - "job.blocked(store) >= 1"
  eventually:
    - "nodes.draining == 0"
    - "alloc.running(store) == 3 within 1m of liveness"
