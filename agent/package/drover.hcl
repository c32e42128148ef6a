# The drover service reads this file at startup, together with every other .hcl and .json file in this directory.
# Unchanged, it makes this machine a single-node cluster: one server and one client, reachable only on loopback.

data_dir = "/var/lib/drover"

# Until you add acl and tls blocks, anyone who can reach the agent's ports can run programs on this machine. For a
# cluster of several machines, set this machine's address in a network that you trust.
bind_addr = "127.0.0.1"

# Remove the server block on a machine that only runs tasks.
server {
  enabled = true

  # For three servers, use these two lines instead on each of them, before its first start:
  #   bootstrap_expect = 3
  #   server_join { retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"] }
  bootstrap_expect = 1
}

# Remove the client block on a machine that should run no tasks.
client {
  enabled = true

  # On a machine that is not a server, list the servers' addresses:
  #   servers = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
}

# The raw_exec driver runs tasks as root, directly on this machine.
plugin "raw_exec" {
  config {
    enabled = true
  }
}
