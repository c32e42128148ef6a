add_subdirectory(rollout)

drover_test(agent_security_test agent_cluster drover_agent OpenSSL::SSL)
target_sources(agent_security_test PRIVATE acl/acl_cluster.cpp)
target_compile_definitions(agent_security_test PRIVATE DROVER_SCHEMA_DIR="${PROJECT_SOURCE_DIR}/engine/schema")
