drover_sources(hidden_commands hidden_commands.cpp)
add_executable(drover main.cpp ${hidden_commands})
target_link_libraries(drover PRIVATE drover_agent drover_cli project_warnings)
drover_agent_malloc(drover)

# ccache does not see a change of an embedded file.
set_target_properties(drover PROPERTIES CXX_COMPILER_LAUNCHER "")
if(DROVER_UI)
  target_sources(drover PRIVATE embedded_ui.cpp)
  set_source_files_properties(embedded_ui.cpp PROPERTIES
    OBJECT_DEPENDS ${DROVER_UI_BUNDLE}
    COMPILE_DEFINITIONS "DROVER_UI_BUNDLE=\"${DROVER_UI_BUNDLE}\";DROVER_CONSTANTS_SECTION=\"$<IF:$<PLATFORM_ID:Darwin>,.const,.section .rodata>\"")
  if(TARGET ui_bundle)
    add_dependencies(drover ui_bundle)
  endif()
endif()

if(APPLE)
  target_sources(drover PRIVATE macos/no_probes.cpp)
endif()
if(NOT LINUX)
  return()
endif()

# What tasks run under: a program of its own, which the agent carries with it.
add_executable(drover_executor executor_program.cpp)
target_include_directories(drover_executor PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(drover_executor PRIVATE drivers_shared project_warnings)
target_link_options(drover_executor PRIVATE -Wl,--as-needed -Wl,--gc-sections)
set(carried ${CMAKE_CURRENT_BINARY_DIR}/carried_program)
add_custom_command(
  OUTPUT ${carried}
  COMMAND ${CMAKE_OBJCOPY} --strip-all $<TARGET_FILE:drover_executor> ${carried}
  DEPENDS drover_executor
  VERBATIM)
set_source_files_properties(carried_program.cpp PROPERTIES
  OBJECT_DEPENDS ${carried}
  COMPILE_DEFINITIONS DROVER_CARRIED_PROGRAM="${carried}")
target_sources(drover PRIVATE carried_program.cpp)
