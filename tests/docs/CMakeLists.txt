add_subdirectory(writer)

# The manual, worked through as a reader would: one test a page, on machines with this build's package.
drover_test(docs_test agent_hosts)
target_sources(docs_test PRIVATE answer.cpp machine.cpp page.cpp)
add_dependencies(docs_test deb)
target_compile_definitions(docs_test PRIVATE DROVER_SOURCE="${PROJECT_SOURCE_DIR}"
  DROVER_PACKAGE="${PROJECT_BINARY_DIR}/package/drover.deb" DROVER_ENGINES="${PROJECT_BINARY_DIR}/engines")
# The pages mostly wait, so two halves run side by side.
add_test(NAME docs_test_second_half COMMAND docs_test --gtest_brief=1)
set_tests_properties(docs_test PROPERTIES ENVIRONMENT "GTEST_TOTAL_SHARDS=2;GTEST_SHARD_INDEX=0")
set_tests_properties(docs_test_second_half PROPERTIES ENVIRONMENT "GTEST_TOTAL_SHARDS=2;GTEST_SHARD_INDEX=1" COST 999 TIMEOUT 1200)
