find_package(CLI11 REQUIRED)
add_subdirectory(cli)

drover_test(sim_test drover_sim drover_replay)
target_compile_definitions(sim_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}"
  DROVER_ENGINE_LIBRARY="$<TARGET_FILE:drover_engine>" DROVER_BUILT_RELEASES="${CMAKE_BINARY_DIR}/engines")
add_dependencies(sim_test drover_engine)
drover_benchmark(sim_bench drover_sim)
add_dependencies(sim_bench sim)
target_compile_definitions(sim_bench PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

add_test(NAME sim_commands_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cli/commands_test $<TARGET_FILE:sim>)
add_test(NAME timeline_page_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/timeline/page_test $<TARGET_FILE:sim>)
add_test(NAME timeline_page_test_long COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/timeline/page_test $<TARGET_FILE:sim> CONFIGURATIONS long)
set_tests_properties(timeline_page_test timeline_page_test_long PROPERTIES SKIP_RETURN_CODE 77)
set_tests_properties(timeline_page_test_long PROPERTIES ENVIRONMENT DROVER_LONG_TESTS=1 LABELS long)
foreach(name IN ITEMS recorder scenarios upgrade_plan what_if hard_questions predictions)
  add_test(NAME real_${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/${name}_test $<TARGET_FILE_DIR:sim>)
  set_tests_properties(real_${name}_test PROPERTIES SKIP_RETURN_CODE 77 COST 960 ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
endforeach()
set_tests_properties(sim_test PROPERTIES TIMEOUT 7200)  # the swarms are slow under the sanitizers
