add_library(host_test_group STATIC group.cpp requests.cpp)
target_include_directories(host_test_group PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(host_test_group PUBLIC engine_host drover_releases PRIVATE project_warnings GTest::gtest)
drover_test(engine_host_test host_test_group)
target_compile_definitions(engine_host_test PRIVATE
  DROVER_ENGINE_LIBRARY="$<TARGET_FILE:drover_engine>" DROVER_BUILT_RELEASES="${CMAKE_BINARY_DIR}/engines"
  DROVER_FROZEN_SCHEMAS="${CMAKE_CURRENT_SOURCE_DIR}/frozen")
add_dependencies(engine_host_test drover_engine)
