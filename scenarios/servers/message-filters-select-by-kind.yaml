# Reports are held while heartbeats pass, so the node stays ready and its allocation stays pending.
# Then votes are dropped, so the leader's crash is followed by no election.
format: sim/1
name: message-filters-select-by-kind

cluster: {nodes: [{count: 1}]}

load:
  - job: {id: web, at: 6s}

timeline:
  - {id: hold, at: 5s, do: hold, messages: allocation-report}
  - {id: release, at: 40s, do: release}
  - {at: 42s, do: drop, messages: [pre-vote, vote]}
  - {id: crash, at: 43s, do: crash, target: leader}
  - {id: heal, at: 55s, do: heal}

check:
  always:
    - "mark(step.hold) && !mark(step.release) -> nodes.ready == 1 && alloc.running(web) == 0"
    - "mark(step.release) -> alloc.running(web) == 1 within 1s"
    - "mark(step.crash) && !mark(step.heal) -> !leader"
  sometimes: ["mark(message.held) && mark(message.dropped)"]
