drover_test(agent_tasks_test agent_cluster drover_agent guest_machine)

# A library that is preloaded into an agent and crashes it while it builds the folder of one task.
add_library(crashing_mkdir MODULE survival/crashing_mkdir.cpp)
target_link_libraries(crashing_mkdir PRIVATE project_warnings)
add_dependencies(agent_tasks_test crashing_mkdir)
target_compile_definitions(agent_tasks_test PRIVATE DROVER_CRASHING_MKDIR="$<TARGET_FILE:crashing_mkdir>"
                                                    DROVER_S3_STORE="${CMAKE_CURRENT_SOURCE_DIR}/s3_store")
