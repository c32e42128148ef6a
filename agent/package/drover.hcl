# What the service drover reads when it starts, together with every other .hcl and .json file in this folder.
# As it stands, this machine is a cluster of its own: a server and a node that nobody else can reach.

data_dir = "/var/lib/drover"

# Whoever reaches the agent's ports can run programs on this machine, until acl and tls blocks close them. For a
# cluster of several machines, write the address that this one has in a network that you trust.
bind_addr = "127.0.0.1"

# A machine that only runs tasks has no such block.
server {
  enabled = true

  # Of three servers, each has these two lines instead, from its first start on:
  #   bootstrap_expect = 3
  #   server_join { retry_join = ["10.0.0.1", "10.0.0.2", "10.0.0.3"] }
  bootstrap_expect = 1
}

# A machine that runs no tasks has no such block.
client {
  enabled = true

  # Where the servers are, for a machine that is none itself:
  #   servers = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
}

# Tasks of the driver raw_exec are programs of this machine, run as root.
plugin "raw_exec" {
  config {
    enabled = true
  }
}
