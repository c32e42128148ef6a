# The snapshot is from between the last health report and its evaluation. On new servers both the
# report and the older evaluations get the restore's index, and the deployment must still end.
format: sim/1
name: a-deployment-ends-on-rebuilt-servers

cluster: {servers: 1, nodes: [{count: 3}]}

load:
  - job: {id: other, count: 3, at: 2s}
  - job: {id: web, count: 3, at: 3s}

timeline:
  - {at: 4500ms, do: save-snapshot}
  - {at: 30s, do: replace-servers}
  - {at: 40s, do: restore-snapshot}

check:
  sometimes: [mark(cluster.restored)]
