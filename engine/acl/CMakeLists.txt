drover_room(engine_acl engine_query engine_policy)
add_subdirectory(policy)
