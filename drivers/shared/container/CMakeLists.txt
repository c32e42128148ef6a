find_package(CURL REQUIRED)
drover_room(drivers_container drivers_shared)
target_link_libraries(drivers_container PRIVATE CURL::libcurl)
