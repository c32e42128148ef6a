find_package(LibArchive REQUIRED)

drover_room(io_nomad_snapshot engine_migration io_runtime)
target_link_libraries(io_nomad_snapshot PRIVATE LibArchive::LibArchive OpenSSL::Crypto)
