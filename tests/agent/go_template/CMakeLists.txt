drover_test(agent_go_template_test drover_go_template OpenSSL::Crypto)
target_compile_definitions(agent_go_template_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
