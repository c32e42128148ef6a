add_test(NAME group_sources_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/group_sources_test)
set_tests_properties(group_sources_test PROPERTIES LABELS quick)
