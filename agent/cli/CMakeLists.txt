find_package(LibArchive REQUIRED)

drover_room(drover_cli drover_go_template drover_reading drover_agent drover_offline engine_jobspec)
target_link_libraries(drover_cli PRIVATE LibArchive::LibArchive)
file(GLOB commands CONFIGURE_DEPENDS commands/*.cpp)
target_sources(drover_cli PRIVATE ${commands})
