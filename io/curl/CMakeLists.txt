find_package(CURL REQUIRED)
drover_room(io_curl io_runtime)
target_link_libraries(io_curl PUBLIC CURL::libcurl)
