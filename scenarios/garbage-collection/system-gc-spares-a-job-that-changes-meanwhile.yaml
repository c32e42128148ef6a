# A stopped job is scaled while `system gc` is decided. That entry spares the job, and the
# collection that follows it takes the job.
format: sim/1
name: system-gc-spares-a-job-that-changes-meanwhile

cluster: {servers: 1, nodes: [{count: 1}]}

load:
  - job: {id: report, type: batch, parameterized: true, at: 3s}

timeline:
  - {at: 20s, do: stop-job, job: report}
  - {at: 30s, do: stall-disk, target: leader, for: 2s}
  - {at: 30500ms, do: scale-job, job: report, count: 2}
  - {at: 31s, do: collect-garbage}

phases: [{name: chaos, for: 60s}, {name: liveness, converge: 5m}]

check:
  sometimes: ["mark(job.scaled) && mark(garbage.collected) && job.exists(report)"]
  eventually: ["!job.exists(report)"]
