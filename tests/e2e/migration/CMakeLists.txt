foreach(name IN ITEMS takeover drawn_move discovery clouds snapshots)
  add_test(NAME ${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test $<TARGET_FILE_DIR:drover>)
  set_tests_properties(${name}_test PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 1200)
endforeach()
