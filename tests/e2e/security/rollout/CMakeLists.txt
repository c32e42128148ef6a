# It is a program of its own, because CI runs it again once the earlier releases are built.
drover_test(agent_closing_test agent_cluster)
