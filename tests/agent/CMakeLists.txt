# These tests run inside the test program. Those that start `drover` are in tests/e2e.
add_library(test_ports STATIC ports.cpp)
target_include_directories(test_ports PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(test_ports PRIVATE project_warnings)

add_subdirectory(api)
add_subdirectory(cli)
add_subdirectory(client)
add_subdirectory(go_template)
add_subdirectory(growth)
add_subdirectory(server)

find_package(LibArchive REQUIRED)
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
drover_test(agent_test drover_cli test_ports LibArchive::LibArchive PkgConfig::LDNS crypt)
target_compile_definitions(agent_test PRIVATE DROVER_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
