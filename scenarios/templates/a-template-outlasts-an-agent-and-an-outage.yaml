# A task follows variables in a template. Its agent restarts, and the task is restarted while no server
# answers: it starts with the text that it had. At rest every file equals what the state says.
format: sim/1
name: a-template-outlasts-an-agent-and-an-outage

cluster:
  servers: 1
  nodes:
    - {count: 1}
  knobs: {heartbeat_ttl: 1m}

load:
  - job: {id: web, count: 1, at: 1s, template: signal}
  - client: {kind: variable-writer, keys: 3, rate: 1/2s}

timeline:
  - {at: 20s, do: kill, target: node(1), restart: 3s}
  - {at: 30s, do: crash, target: server(1), restart: 20s}
  - {id: again, at: 32s, do: restart-tasks, target: node(1)}

check:
  always:
    - "mark(step.again) -> count(task.started) == 2 within 5s"
  eventually:
    - "count(template.recovered) == 1 && mark(template.kept) within 1s of liveness"
  sometimes:
    - "mark(task.signalled) && mark(template.unchanged)"
