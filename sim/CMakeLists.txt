find_package(yaml-cpp REQUIRED)

add_subdirectory(scenario/import)
add_subdirectory(world/releases)
add_subdirectory(scenario)
drover_room(drover_sim drover_scenario drover_releases engine_server engine_client engine_scheduler engine_storage
            engine_membership engine_regions engine_templates engine_consul_vault engine_migration yaml-cpp PkgConfig::RE2 Threads::Threads)
add_subdirectory(tools/real)
add_subdirectory(tools/replay)
add_subdirectory(cli)

set(generated ${CMAKE_BINARY_DIR}/generated)
find_program(TSC_PROGRAM tsc HINTS /usr/bin REQUIRED)
set(page ${CMAKE_CURRENT_SOURCE_DIR}/tools/timeline/page)
file(GLOB page_sources CONFIGURE_DEPENDS ${page}/*)
add_custom_command(OUTPUT ${generated}/timeline_page.cc ${generated}/timeline.js
  COMMAND ${TSC_PROGRAM} --project ${page} --outFile ${generated}/timeline.js
  COMMAND ${CMAKE_COMMAND} -DSCRIPT=${generated}/timeline.js -DOUTPUT=${generated}/timeline_page.cc -P ${page}/embed.cmake
  DEPENDS ${page_sources} VERBATIM)
add_library(sim_generated STATIC ${generated}/timeline_page.cc)
target_include_directories(sim_generated PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(drover_sim PRIVATE sim_generated)
