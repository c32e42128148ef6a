# The real host's toolbox. Asio, Beast and RocksDB stay behind its headers: they are private, and Beast is
# compiled once, in network_libraries.cpp, not in every file that names it.
find_package(Boost 1.81 REQUIRED)
find_package(RocksDB REQUIRED)
find_package(ZLIB REQUIRED)

add_subdirectory(archive_names)
add_subdirectory(os)
add_subdirectory(runtime)
add_subdirectory(system_ca)
add_subdirectory(curl)
add_subdirectory(grpc)
add_subdirectory(nomad_snapshot)
add_subdirectory(recording)
drover_room(io io_runtime io_system_ca engine_base engine_storage)
target_link_libraries(io PUBLIC Threads::Threads PRIVATE Boost::headers RocksDB::rocksdb-shared PkgConfig::RE2
                      OpenSSL::SSL ZLIB::ZLIB)
target_compile_definitions(io PRIVATE BOOST_ASIO_SEPARATE_COMPILATION BOOST_BEAST_SEPARATE_COMPILATION)
# Beast 1.81 uses std::aligned_storage, which C++23 deprecates, and clang reports that even in a system header.
target_compile_options(io PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
