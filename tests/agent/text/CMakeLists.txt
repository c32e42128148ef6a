drover_test(agent_text_test agent_cluster engine_server)
target_compile_definitions(agent_text_test PRIVATE
  DROVER_POISONED_DATA="${CMAKE_CURRENT_SOURCE_DIR}/poisoned-0.3.0.tar.gz")
set_tests_properties(agent_text_test PROPERTIES TIMEOUT 600)
