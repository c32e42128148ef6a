add_test(NAME ci_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/ci_test)
set_tests_properties(ci_test PROPERTIES LABELS quick)
