foreach(name IN ITEMS host_volumes sized_volumes container_volumes task_api task_files)
  add_test(NAME ${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test $<TARGET_FILE_DIR:drover>)
  set_tests_properties(${name}_test PROPERTIES SKIP_RETURN_CODE 77 COST 950)
endforeach()
