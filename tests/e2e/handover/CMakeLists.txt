add_test(NAME handover_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/handover_test $<TARGET_FILE_DIR:drover>)
set_tests_properties(handover_test PROPERTIES SKIP_RETURN_CODE 77 COST 995)
