find_package(CURL REQUIRED)
find_package(spdlog REQUIRED)

add_subdirectory(reading)
add_subdirectory(go_template)
add_subdirectory(fetch)
add_subdirectory(jwt)
add_subdirectory(api)
target_link_libraries(drover_api PRIVATE drover_jwt)  # it checks the keys of auth methods
add_subdirectory(cli)
add_subdirectory(offline)
add_subdirectory(network)
add_subdirectory(moving)

drover_room(drover_agent drover_go_template drover_fetch drover_jwt drover_network drover_moving drover_api drover_offline io drivers engine_server engine_client engine_membership
            engine_scheduler engine_storage engine_jobspec spdlog::spdlog OpenSSL::Crypto)

set(out ${CMAKE_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${out}/agent)
add_custom_command(
  OUTPUT ${out}/agent/node_request.pb.cc ${out}/agent/node_request.pb.h
  COMMAND protobuf::protoc --cpp_out=${out} -I ${PROJECT_SOURCE_DIR}
          ${CMAKE_CURRENT_SOURCE_DIR}/node_request.proto
  DEPENDS node_request.proto
  COMMENT "protoc agent/node_request.proto"
  VERBATIM)
add_library(agent_generated STATIC ${out}/agent/node_request.pb.cc)
target_link_libraries(agent_generated PUBLIC protobuf::libprotobuf)
target_include_directories(agent_generated SYSTEM PUBLIC ${out})
target_link_libraries(drover_agent PRIVATE agent_generated CURL::libcurl)
pkg_check_modules(LDNS REQUIRED IMPORTED_TARGET ldns)
target_link_libraries(drover_agent PRIVATE PkgConfig::LDNS)

add_subdirectory(main)
add_subdirectory(package)
