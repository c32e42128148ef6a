find_package(LibArchive REQUIRED)
find_package(ZLIB REQUIRED)

drover_room(drover_getter engine_schema engine_hcl drivers_shared)
target_link_libraries(drover_getter PRIVATE io_archive_names io_curl LibArchive::LibArchive OpenSSL::Crypto ZLIB::ZLIB)
