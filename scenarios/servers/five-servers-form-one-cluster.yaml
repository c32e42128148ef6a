# Five empty servers find each other through the join handshake. Three form the cluster and admit the
# other two, although a server crashes and messages are lost.
format: sim/1
name: five-servers-form-one-cluster

cluster:
  servers: {count: 5, bootstrap_expect: 3}
  nodes:
    - {count: 2}

load:
  - job: {id: web, count: 2, at: 1s}

timeline:
  - {at: 0s, do: loss, p: 10%, for: 10s}
  - {at: 400ms, do: crash, target: server(1), restart: 3s}

check:
  eventually:
    - "tasks.running(web) == 2 within 30s of liveness"
  sometimes:
    - "mark(cluster.formed) && mark(server.admitted)"
