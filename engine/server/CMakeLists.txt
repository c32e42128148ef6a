drover_room(engine_server engine_control engine_query engine_acl engine_membership engine_raft engine_storage
            engine_jobspec engine_views engine_raft_wire)
