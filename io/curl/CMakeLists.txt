find_package(CURL REQUIRED)
drover_room(io_curl io_runtime io_system_ca)
target_link_libraries(io_curl PUBLIC CURL::libcurl PRIVATE Boost::headers)
