add_test(NAME compatibility_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/compatibility_test $<TARGET_FILE:drover>)
set_tests_properties(compatibility_test PROPERTIES LABELS quick COST 900)  # too long to start last
add_test(NAME answers_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/answers_test $<TARGET_FILE:drover>)
set_tests_properties(answers_test PROPERTIES LABELS quick)
