drover_room(engine_acl engine_state)
add_subdirectory(policy)
