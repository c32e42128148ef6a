# A virtual machine, for tests that need another kernel set-up.
add_library(guest_machine STATIC guest.cpp)
target_include_directories(guest_machine PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(guest_machine PRIVATE drivers project_warnings)

# Child processes, and machines that are network namespaces.
add_library(agent_hosts STATIC first_process.cpp process.cpp site.cpp tools.cpp wire.cpp)
target_include_directories(agent_hosts PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(agent_hosts PUBLIC io_os PRIVATE project_warnings)

# Agents and clusters of the built program.
add_library(agent_cluster STATIC api.cpp cluster.cpp fleet.cpp leader_gap.cpp machine.cpp
            shop.cpp two_agents.cpp writers.cpp)
target_link_libraries(agent_cluster PUBLIC agent_hosts test_ports io engine_schema PRIVATE project_warnings GTest::gtest)
target_compile_definitions(agent_cluster PRIVATE DROVER_SHOP="${CMAKE_CURRENT_SOURCE_DIR}/shop"
  PUBLIC DROVER_PROGRAM="$<TARGET_FILE:drover>" DROVER_BUILT_RELEASES="${CMAKE_BINARY_DIR}/engines")
add_dependencies(agent_cluster drover)

# A library that is preloaded into an agent and makes its disk fail.
add_library(failing_sync MODULE failing_sync.cpp)
target_link_libraries(failing_sync PRIVATE project_warnings)
target_compile_definitions(agent_cluster INTERFACE DROVER_FAILING_SYNC="$<TARGET_FILE:failing_sync>")
add_dependencies(agent_cluster failing_sync)
