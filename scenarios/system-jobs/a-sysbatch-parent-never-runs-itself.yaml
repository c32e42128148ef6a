# A node that becomes eligible causes an evaluation of every sysbatch job. A parameterized or
# periodic one must not run there: only its children do.
format: sim/1
name: a-sysbatch-parent-never-runs-itself
cluster: {servers: 1, nodes: [{count: 2}]}
load:
  - job: {id: wipe, type: sysbatch, parameterized: true, at: 5s}
timeline:
  - {at: 10s, do: make-ineligible, target: node(1)}
  - {at: 15s, do: make-eligible, target: node(1)}
phases: [{name: chaos, for: 20s}]
check:
  always: ["alloc.total(wipe) == 0"]
  sometimes: ["job.exists(wipe) && mark(node.eligible)"]
