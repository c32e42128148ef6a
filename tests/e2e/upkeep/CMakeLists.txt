foreach(name IN ITEMS moves quotas backups neighbours)
  add_test(NAME ${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test $<TARGET_FILE_DIR:drover>)
  set_tests_properties(${name}_test PROPERTIES SKIP_RETURN_CODE 77 COST 900)
endforeach()
