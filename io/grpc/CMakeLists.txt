# A library of its own, because the drivers use it without the rest of io.
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)
drover_room(io_grpc io_runtime)
target_link_libraries(io_grpc PRIVATE PkgConfig::NGHTTP2)
