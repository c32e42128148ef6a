find_package(CLI11 REQUIRED)

drover_sources(sources *.cpp)
add_executable(sim ${sources})
target_link_libraries(sim PRIVATE drover_sim drover_real drover_replay io_nomad_snapshot CLI11::CLI11 project_warnings)
set_property(TARGET sim PROPERTY DROVER_STATIC_PROTOBUF ON)
drover_malloc(sim)  # a world allocates as much as a cluster does
