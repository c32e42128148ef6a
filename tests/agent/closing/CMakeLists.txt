add_library(guarded_cluster STATIC guarded_cluster.cpp)
target_link_libraries(guarded_cluster PUBLIC agent_cluster PRIVATE project_warnings)
drover_precompiled(guarded_cluster engine_schema)
target_compile_definitions(guarded_cluster PUBLIC DROVER_PROGRAM="$<TARGET_FILE:drover>"
                                                  DROVER_BUILT_RELEASES="${CMAKE_BINARY_DIR}/engines")
drover_test(agent_closing_test guarded_cluster)
drover_benchmark(agent_protection_bench guarded_cluster)
