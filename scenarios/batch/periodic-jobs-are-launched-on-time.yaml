# Two jobs are launched by the clock: one every ten seconds, one that is never to run twice at a time. Leaders
# fall, and for a while all servers are away: what was missed is made up for by one launch, and an operator
# asks for one out of turn.
format: sim/1
name: periodic-jobs-are-launched-on-time

cluster:
  servers: {count: 3}
  nodes:
    - {count: 3, cpu: 4, mem: 8GiB}

load:
  - job: {id: tick, type: batch, at: 1s, cron: "*/10 * * * * * *", run_for: 2s}
  - job: {id: slow, type: batch, at: 1s, cron: "*/10 * * * * * *", prohibit_overlap: true, run_for: 14s}

timeline:
  - {id: fall, at: 32s, do: crash, target: leader, restart: 5s}
  - {id: force, at: 55s, do: force-launch, job: tick}
  - {id: again, at: 63s, do: crash, target: leader, restart: 4s}
  - {id: dark, at: 80s, do: crash, target: servers, restart: 45s}
  - {id: changed, at: 150s, do: register-job, job: tick}
  - {id: end, at: 170s, do: stop-job, job: tick}
  - {id: unwanted, at: 175s, do: force-launch, job: tick}

phases:
  - {name: chaos, for: 200s}
  - {name: liveness, converge: 2m}

check:
  always:
    # Every ten seconds of 160, but for those without servers; one out of turn; one that makes up.
    - "job.children(tick) <= 17"
    - "job.children.running(slow) <= 1"
  sometimes:
    - "mark(job.launched)"
    - "mark(job.launched.refused)"
    - "job.children(slow) >= 5"
  eventually:
    - "job.children(tick) >= 12"
    - "job.children.dead(tick) >= 12"
    - "job.children(slow) <= 12"
