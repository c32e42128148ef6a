drover_test(agent_tls_setup_test agent_cluster drover_agent)
target_compile_definitions(agent_tls_setup_test PRIVATE DROVER_PROGRAM="$<TARGET_FILE:drover>")
target_link_libraries(agent_tls_setup_test PRIVATE OpenSSL::SSL)
