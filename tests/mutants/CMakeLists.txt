add_test(NAME museum_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --check)
set_tests_properties(museum_test PROPERTIES LABELS quick)
