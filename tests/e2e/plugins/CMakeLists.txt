foreach(name IN ITEMS csi_volumes csi_moves csi_docker csi_local csi_habits csi_remedies csi_upgrade secret_plugin driver_plugin podman_plugin)
  add_test(NAME ${name}_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test $<TARGET_FILE_DIR:drover>)
  set_tests_properties(${name}_test PROPERTIES SKIP_RETURN_CODE 77 COST 950)
endforeach()
