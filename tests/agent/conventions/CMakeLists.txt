find_package(ZLIB REQUIRED)
drover_test(agent_conventions_test agent_cluster ZLIB::ZLIB)
