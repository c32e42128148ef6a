# The operator fences the node as soon as it is down, while the plan that marks its allocation as
# lost is still being computed. The fence must end the wait of half an hour all the same.
format: sim/1
name: a-fence-right-after-the-node-went-down-counts
budget: {sim: 1h}

cluster: {servers: 1, nodes: [{count: 3}]}
world: {scheduler: {plan: 500ms}}

load:
  - job: {id: db, at: 1s, disconnect: {stop_on_client_after: 30m}}

timeline:
  - {id: loss, at: 40s, do: crash, target: "holder(alloc=db[0])", restart: 2m}
  - {id: fence, when: "mark(step.loss) && nodes.ready == 2", do: fence-node, target: nodes}

phases:
  - {name: chaos, for: 3m}
  - {name: liveness, converge: 20m}

check:
  always:
    - "mark(step.fence) -> tasks.running(db) == 1 within 5s"
  sometimes:
    - mark(probe.server.write_awaits_plan)
