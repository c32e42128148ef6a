# More jobs come at a time than the leader can plan for, so its followers plan some of them, each on
# nodes of its own. A follower dies with a plan in its hands, the leader is cut off from another one
# that has just been asked, and then the leader itself dies. Whatever they were planning is planned
# anew: every job runs, and none of them twice.
format: sim/1
name: followers-plan-for-their-leader

cluster:
  servers: {count: 5}
  nodes:
    - {count: 20, cpu: 8, mem: 16GiB}
  knobs: {election_timeout: 500ms, nodes_per_lane: 4}

world:
  scheduler: {plan: uniform(20ms..80ms)}

load:
  - job: {id: a, type: service, count: 2, copies: 12, at: 5s, every: 10s}
  - job: {id: b, type: batch, count: 1, copies: 12, at: 10s, run_for: 2s}
  - job: {id: everywhere, type: system, at: 5s, every: 10s}

timeline:
  - {id: asked, when: "count(plan.asked) > count(plan.answered)", do: crash, target: follower(1),
     restart: 4s}
  - {id: cut, after: asked + 10s, do: partition, from: leader, to: follower(2), for: 8s}
  - {id: leader, after: asked + 20020ms, do: crash, target: leader, restart: 4s}

phases:
  - {name: chaos, for: 45s}
  - {name: liveness, converge: 2m}

check:
  sometimes:
    - "count(plan.answered) >= 10"
    - "count(raft.leader.elected) >= 2"
  eventually:
    - "alloc.running(a-1) == 2"
    - "alloc.running(a-12) == 2"
    - "alloc.running(everywhere) == 20"
