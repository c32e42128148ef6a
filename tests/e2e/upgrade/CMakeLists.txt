drover_test(agent_releases_test agent_cluster drover_agent)
target_sources(agent_releases_test PRIVATE agents.cpp contents.cpp life.cpp)
target_compile_definitions(agent_releases_test PRIVATE DROVER_PREVIOUS_RELEASE="${DROVER_PREVIOUS_RELEASE}"
                                                       DROVER_GOLDEN_FILES="${PROJECT_SOURCE_DIR}/tests/golden")
