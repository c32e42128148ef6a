# An operator signals and pauses tasks, and their templates ask for a signal and for a script. Only the
# pause stops a task.
format: sim/1
name: tasks-are-signalled-paused-and-reloaded

cluster:
  servers: 1
  nodes:
    - {count: 1}

load:
  - job: {id: web, count: 2, at: 1s}

timeline:
  - {at: 10s, do: signal-tasks, target: node(1)}
  - {at: 15s, do: change-templates, job: web, mode: signal, for: 2s}
  - {at: 20s, do: change-templates, job: web, mode: script, for: 2s}
  - {id: nap, at: 30s, do: pause-tasks, target: node(1), for: 10s}

check:
  always:
    - "count(task.started) <= 2 || mark(step.nap)"
    - "mark(step.nap) -> count(task.stopped) == 2 within 2s"
  eventually:
    - "count(task.signalled) == 4 && count(task.script_ran) == 2 within 1s of liveness"
    - "count(task.started) == 4 within 1s of liveness"
