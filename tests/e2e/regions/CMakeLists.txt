foreach(name IN ITEMS three_regions every_route previous_release)
  add_test(NAME regions_${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test $<TARGET_FILE_DIR:drover>)
  set_tests_properties(regions_${name}_test PROPERTIES SKIP_RETURN_CODE 77 COST 992)
endforeach()
