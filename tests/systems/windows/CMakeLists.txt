# The programs that `make test-windows` runs under Wine.
add_executable(task task.cpp)
target_link_libraries(task PRIVATE drivers_shared project_warnings)

set(googletest /usr/src/googletest/googletest)
add_library(gtest STATIC ${googletest}/src/gtest-all.cc)
target_include_directories(gtest SYSTEM PUBLIC ${googletest}/include PRIVATE ${googletest})

file(GLOB contracts CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/io/os/*_test.cpp)
add_executable(os_test test_main.cpp command_line_test.cpp ${contracts})
target_link_libraries(os_test PRIVATE drivers_shared gtest project_warnings)
