drover_room(engine_host engine_server engine_client)

drover_protos(engine_host_generated host.proto)

target_link_libraries(engine_host PUBLIC engine_host_generated)
target_compile_definitions(engine_host PRIVATE DROVER_RELEASE="${PROJECT_VERSION}")

# The engine as a library that another release's host can load: nothing but the table is visible, so
# that what is inside can never be mistaken for the loader's own.
add_library(drover_engine SHARED $<TARGET_OBJECTS:engine_host>)
target_link_libraries(drover_engine PRIVATE engine_server engine_client engine_host_generated
  -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
set_target_properties(drover_engine PROPERTIES
  LINKER_LANGUAGE CXX LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib
  LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/exports.map)
