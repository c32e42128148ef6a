find_package(ZLIB REQUIRED)
drover_test(agent_operations_test agent_cluster drover_agent OpenSSL::SSL ZLIB::ZLIB)
target_compile_definitions(agent_operations_test PRIVATE
  DROVER_POISONED_DATA="${CMAKE_CURRENT_SOURCE_DIR}/text/poisoned-0.3.0.tar.gz")
