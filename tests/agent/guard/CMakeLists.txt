drover_test(agent_guard_test agent_cluster drover_agent)
target_sources(agent_guard_test PRIVATE closed_cluster.cpp)
target_compile_definitions(agent_guard_test PRIVATE DROVER_SCHEMA_DIR="${PROJECT_SOURCE_DIR}/engine/schema")
