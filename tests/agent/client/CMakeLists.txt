find_package(LibArchive REQUIRED)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)  # for a gRPC server
drover_test(agent_client_test drover_agent LibArchive::LibArchive PkgConfig::NGHTTP2)
target_sources(agent_client_test PRIVATE network/own_machine.cpp)
