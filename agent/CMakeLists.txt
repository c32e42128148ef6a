find_package(CURL REQUIRED)
find_package(LibArchive REQUIRED)
find_package(spdlog REQUIRED)
find_package(ZLIB REQUIRED)

# These are libraries of their own, because tests and fuzzers link them without the rest.
add_subdirectory(job_functions)
add_subdirectory(go_template)
add_subdirectory(client/artifacts/getter)
add_subdirectory(offline)

drover_protos(agent_generated streams/node_request.proto)

drover_room(drover_agent drover_go_template drover_getter drover_job_functions drover_offline io io_curl io_recording drivers engine_server
            engine_client engine_templates engine_consul_vault engine_identity engine_membership engine_regions engine_scheduler engine_storage engine_jobspec spdlog::spdlog OpenSSL::Crypto)
target_link_libraries(drover_agent PRIVATE agent_generated CURL::libcurl LibArchive::LibArchive io_archive_names ZLIB::ZLIB)
if(LINUX)
  pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
  target_link_libraries(drover_agent PUBLIC drivers_adopted drivers_external PRIVATE PkgConfig::LDNS)
else()
  target_link_libraries(drover_agent PUBLIC io_grpc)
endif()

if(DROVER_UI AND NOT DROVER_UI_BUNDLE)  # a build for another system is given the bundle
  set(DROVER_UI_BUNDLE ${CMAKE_BINARY_DIR}/generated/ui.bundle)
  add_subdirectory(ui)
endif()
add_subdirectory(cli)
add_subdirectory(main)
if(LINUX)
  add_subdirectory(package)
endif()
