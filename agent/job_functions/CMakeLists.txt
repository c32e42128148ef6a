find_package(yaml-cpp REQUIRED)

drover_room(drover_job_functions engine_jobspec io)
target_link_libraries(drover_job_functions PRIVATE io_os yaml-cpp PkgConfig::RE2 OpenSSL::Crypto crypt)
