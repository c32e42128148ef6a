drover_room(drover_scenario drover_import engine_state engine_cron engine_jobspec engine_views yaml-cpp)

file(GLOB_RECURSE probed_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/engine/*.cpp ${PROJECT_SOURCE_DIR}/sim/*.cpp)
set(probe_table ${CMAKE_BINARY_DIR}/generated/probe_table.cc)
add_custom_command(OUTPUT ${probe_table}
  COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/list_probes.py ${PROJECT_SOURCE_DIR} ${probe_table}
  DEPENDS list_probes.py ${probed_sources} VERBATIM)
add_library(sim_probe_table STATIC ${probe_table})
target_include_directories(sim_probe_table PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(drover_scenario PRIVATE sim_probe_table)
