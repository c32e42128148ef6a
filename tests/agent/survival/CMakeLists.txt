drover_test(agent_survival_test agent_cluster drover_agent)
# Makes an agent crash while it builds the folder of one task.
add_library(crashing_mkdir MODULE crashing_mkdir.cpp)
target_link_libraries(crashing_mkdir PRIVATE project_warnings)
target_compile_definitions(agent_survival_test
                           PRIVATE DROVER_CRASHING_MKDIR="$<TARGET_FILE:crashing_mkdir>"
                                   DROVER_FAILING_SYNC="$<TARGET_FILE:failing_sync>")
add_dependencies(agent_survival_test crashing_mkdir failing_sync)
set_tests_properties(agent_survival_test PROPERTIES TIMEOUT 1200)
