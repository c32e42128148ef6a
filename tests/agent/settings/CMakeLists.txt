drover_test(agent_settings_test agent_cluster drover_agent)
target_compile_definitions(agent_settings_test PRIVATE DROVER_PROGRAM="$<TARGET_FILE:drover>")
target_link_libraries(agent_settings_test PRIVATE OpenSSL::SSL)
