find_package(CLI11 REQUIRED)

add_library(drover_manual STATIC drover.cpp sim.cpp text.cpp markdown.cpp man.cpp bash.cpp tables.cpp)
target_include_directories(drover_manual PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(drover_manual PUBLIC drover_cli engine_policy PRIVATE CLI11::CLI11 project_warnings)

add_executable(write_manual main.cpp)
target_link_libraries(write_manual PRIVATE drover_manual project_warnings)

# What a package installs: ${CMAKE_BINARY_DIR}/manual/man1 and .../bash-completion.
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/manual/written
                   COMMAND ${CMAKE_COMMAND} -E rm -rf ${CMAKE_BINARY_DIR}/manual/man1 ${CMAKE_BINARY_DIR}/manual/bash-completion
                   COMMAND write_manual installed ${CMAKE_BINARY_DIR}/manual
                   COMMAND ${CMAKE_COMMAND} -E touch ${CMAKE_BINARY_DIR}/manual/written
                   DEPENDS write_manual)
add_custom_target(manual DEPENDS ${CMAKE_BINARY_DIR}/manual/written)
