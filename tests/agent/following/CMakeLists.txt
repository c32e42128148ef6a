# A server, a node and a small shop on them, for the tests and the benchmarks.
add_library(agent_following STATIC two_agents.cpp shop.cpp)
target_link_libraries(agent_following PUBLIC agent_cluster PRIVATE project_warnings)
target_compile_definitions(agent_following PRIVATE DROVER_SHOP="${CMAKE_CURRENT_SOURCE_DIR}/shop")

drover_test(agent_following_test drover_agent agent_following)
drover_benchmark(following_bench agent_following)
