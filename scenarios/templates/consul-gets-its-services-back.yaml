# Consul loses its services and tokens, and the node registers the service again with a new token. The
# job then stops while Consul is down. The restarted agent removes the service, because it recorded it.
format: sim/1
name: consul-gets-its-services-back

cluster:
  servers: 1
  nodes:
    - {count: 1}

load:
  - job: {id: web, count: 1, at: 2s, service: {provider: consul, check: 2s}}

timeline:
  - {id: loss, at: 20s, do: fail-consul, outage: data-loss}
  - {at: 40s, do: fail-consul, outage: down, for: 15s}
  - {at: 41s, do: stop-job, job: web}
  - {at: 45s, do: kill, target: node(1), restart: 3s}

check:
  always:
    - "mark(step.loss) -> count(consul.registered) == 2 within 10s"
  eventually:
    - "count(consul.deregistered) == 1 within 15s of liveness"
