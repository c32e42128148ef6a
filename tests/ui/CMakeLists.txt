file(GLOB scripts CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *_test.ts)
foreach(script IN LISTS scripts)
  cmake_path(GET script STEM name)
  add_test(NAME ui_${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run $<TARGET_FILE:drover> ${script})
  # A browser keeps a core busy, so only one runs at a time.
  set_tests_properties(ui_${name} PROPERTIES SKIP_RETURN_CODE 77 RESOURCE_LOCK browser COST 1000 TIMEOUT 1200)
endforeach()
