# The cluster is shared with tests of what drives servers.
add_library(server_test_cluster STATIC cluster.cpp requests.cpp)
target_include_directories(server_test_cluster PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(server_test_cluster PUBLIC engine_server PRIVATE project_warnings)
drover_test(engine_server_test server_test_cluster)
