drover_test(package_test drover_agent agent_cluster)
add_library(newer_glibc OBJECT ${PROJECT_SOURCE_DIR}/agent/package/portable/newer_glibc.cpp)
target_link_libraries(newer_glibc PRIVATE project_warnings)
target_link_libraries(package_test PRIVATE newer_glibc)
target_compile_definitions(package_test
                           PRIVATE DROVER_PACKAGED_CONFIGURATION="${PROJECT_SOURCE_DIR}/agent/package/drover.hcl")

# The package itself, in a root file system and namespaces of its own.
add_dependencies(package_test deb)
add_test(NAME package_installation_test COMMAND bash ${CMAKE_CURRENT_SOURCE_DIR}/installation
         ${CMAKE_BINARY_DIR}/package/drover.deb ${PROJECT_SOURCE_DIR})
set_tests_properties(package_installation_test PROPERTIES SKIP_RETURN_CODE 77 TIMEOUT 300)
