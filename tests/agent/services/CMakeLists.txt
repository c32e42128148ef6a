pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)  # for a server of gRPC
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
drover_test(agent_services_test drover_agent agent_cluster PkgConfig::NGHTTP2 PkgConfig::LDNS)
drover_benchmark(agent_checks_bench agent_cluster)
