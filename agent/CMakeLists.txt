find_package(CURL REQUIRED)
find_package(LibArchive REQUIRED)
find_package(spdlog REQUIRED)
find_package(ZLIB REQUIRED)
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)

# These are libraries of their own, because tests and fuzzers link them without the rest.
add_subdirectory(job_functions)
add_subdirectory(go_template)
add_subdirectory(client/artifacts/getter)
add_subdirectory(offline)

drover_protos(agent_generated streams/node_request.proto)

drover_room(drover_agent drover_go_template drover_getter drover_job_functions drover_offline io io_curl io_recording drivers drivers_external engine_server
            engine_client engine_templates engine_consul_vault engine_identity engine_membership engine_regions engine_scheduler engine_storage engine_jobspec spdlog::spdlog OpenSSL::Crypto)
target_link_libraries(drover_agent PRIVATE agent_generated CURL::libcurl LibArchive::LibArchive PkgConfig::LDNS ZLIB::ZLIB)

if(DROVER_UI)
  set(DROVER_UI_BUNDLE ${CMAKE_BINARY_DIR}/generated/ui.bundle)
  add_subdirectory(ui)
endif()
add_subdirectory(cli)
add_subdirectory(main)
add_subdirectory(package)
