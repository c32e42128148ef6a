find_package(yaml-cpp REQUIRED)

add_subdirectory(releases)
add_subdirectory(scenario)
drover_room(drover_sim drover_scenario drover_releases engine_server engine_client engine_scheduler engine_storage
            engine_membership engine_templates engine_consul_vault yaml-cpp Threads::Threads)
add_subdirectory(cli)
