find_package(yaml-cpp REQUIRED)
find_package(ZLIB REQUIRED)

drover_room(drover_go_template drover_job_functions engine_schema engine_hcl)
target_link_libraries(drover_go_template PRIVATE io_os PkgConfig::RE2 OpenSSL::Crypto yaml-cpp ZLIB::ZLIB)
